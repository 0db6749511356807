glob: matched
