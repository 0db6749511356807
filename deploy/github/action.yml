name: Countersign
description: Checks what a commit would deploy, and shows the findings beside the changed lines
inputs:
  environment:
    description: environment of countersign.yaml; empty checks all, if there is only one or they name their paths
    default: ''
  flags:
    description: more flags and paths for countersign check, such as --fail-on medium
    default: ''
  source:
    description: Git address of Countersign (git+https://HOST/PATH.git#COMMIT) or address of its package file; if empty, the variable COUNTERSIGN_SOURCE
    default: ''
  install:
    description: command that installs countersign
    # The package is packed first, because npm cannot build a package from Git during a global installation.
    default: >-
      (folder=$(mktemp -d) &&
      npm pack --loglevel error --pack-destination "$folder"
      "${COUNTERSIGN_GIVEN_SOURCE:-${COUNTERSIGN_SOURCE:?must be the Git address or the package file of Countersign}}" &&
      npm install --global "$folder"/*.tgz)
runs:
  using: composite
  steps:
    - name: Install Countersign
      shell: bash
      env:
        COUNTERSIGN_GIVEN_SOURCE: ${{ inputs.source }}
      run: ${{ inputs.install }}
    - name: Keep the fetched charts and bases
      uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
      with:
        path: ${{ runner.temp }}/countersign/remotes
        key: countersign-${{ hashFiles('countersign.lock') }}
        restore-keys: countersign-
    - name: Check
      shell: bash
      env:
        COUNTERSIGN_CACHE: ${{ runner.temp }}/countersign
        COUNTERSIGN_ENVIRONMENT: ${{ inputs.environment }}
        COUNTERSIGN_FLAGS: ${{ inputs.flags }}
      run: >-
        countersign check --fetch ${COUNTERSIGN_ENVIRONMENT:+--env "$COUNTERSIGN_ENVIRONMENT"} $COUNTERSIGN_FLAGS
        --format github --format markdown="$GITHUB_STEP_SUMMARY"
