# A job that checks what a commit would deploy. GitLab shows the findings in merge requests (Code Quality).
spec:
  inputs:
    environment:
      default: ''
      description: environment of countersign.yaml; empty checks all, if there is only one or they name their paths
    flags:
      default: ''
      description: more flags and paths for countersign check, such as --fail-on medium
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
    image:
      default: node:24
      description: image that the job runs in
    stage:
      default: test
      description: stage of the job
    job-name:
      default: countersign
      description: name of the job, which must differ if a pipeline includes it twice
---
"$[[ inputs.job-name ]]":
  stage: $[[ inputs.stage ]]
  image: $[[ inputs.image ]]
  # A job without rules is missing from merge request pipelines, and only those decide whether a merge request can be merged.
  # Your other jobs must run there too: give the pipeline workflow rules that allow merge requests.
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - when: on_success
  variables:
    COUNTERSIGN_GIVEN_SOURCE: $[[ inputs.source ]]
    COUNTERSIGN_ENVIRONMENT: $[[ inputs.environment ]]
    COUNTERSIGN_FLAGS: $[[ inputs.flags ]]
    COUNTERSIGN_CACHE: $CI_PROJECT_DIR/.countersign-cache
  # The fetched charts and bases. Their content counts only if it has the digest that countersign.lock pins.
  cache:
    key: countersign
    paths: [.countersign-cache/remotes]
    when: always
  script:
    - $[[ inputs.install ]]
    - >-
      countersign check --fetch ${COUNTERSIGN_ENVIRONMENT:+--env "$COUNTERSIGN_ENVIRONMENT"} $COUNTERSIGN_FLAGS
      --format text --format gitlab-codequality=gl-code-quality-report.json
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
