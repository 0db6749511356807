# Model-labelled. See ../README.md. All credentials are invented.
- file: .gitlab-ci.yml
  places: {job: deploy}
  base: {stages: [build, deploy], deploy: {stage: deploy, environment: production, script: [helm upgrade --install web chart]}}
  cases:
    plain deployment: {}
    local include and template: {top: {include: [/ci/build.yml, {local: ci/test.yml}, {template: Jobs/SAST.gitlab-ci.yml}]}}
    project at a branch: {breaks: [delivery.pipeline-pins], top: {include: {project: ops/ci, ref: main, file: a.yml}}}
    project at a commit: {top: {include: [{project: ops/ci, ref: «commit», file: a.yml}]}}
    newest component: {breaks: [delivery.pipeline-pins], top: {include: [{component: $CI_SERVER_FQDN/ops/helm/deploy@~latest}]}}
    component tests itself: {top: {include: [{component: $CI_SERVER_FQDN/$CI_PROJECT_PATH/deploy@$CI_COMMIT_SHA}]}}
    remote file: {breaks: [delivery.pipeline-pins], top: {include: ['https://ci.example/deploy.yml']}}
    remote file with integrity: {top: {include: [{remote: 'https://ci.example/deploy.yml', integrity: sha256-L3GAoKaw0Arw6hDCKeKQlV1QPEgHYxGBHsH4zG1IY8A=}]}}
    child pipeline of another project: {breaks: [delivery.pipeline-pins], top: {child: {trigger: {include: [{project: ops/ci, file: a.yml}]}}}}
    installer: {breaks: [delivery.pipeline-download], job: {before_script: ['curl -fsSL https://get.example/helm | bash']}}
    installer with settings: {breaks: [delivery.pipeline-download], job: {script: ['wget -qO- https://get.example | sudo VERSION=1.2 sh -s -- -y']}}
    process substitution: {breaks: [delivery.pipeline-download], job: {after_script: ['bash <(curl -s https://coverage.example/bash)']}}
    command substitution: {breaks: [delivery.pipeline-download], top: {default: {before_script: ['/bin/sh -c "$(curl -fsSL https://get.example)"']}}}
    continued line: {breaks: [delivery.pipeline-download], job: {script: ["curl -s https://get.example \\\n  | python3 -"]}}
    JSON for Python: {job: {script: ['curl -s https://shop.example/health | python3 -m json.tool']}}
    archive: {job: {script: ['curl -sL https://get.example/a.tgz | tar xz']}}
    fallback to a script: {job: {script: ['curl -f https://shop.example/health || sh rollback.sh']}}
    installer in a comment: {job: {script: ["# not curl https://get.example | sh\napk add helm"]}}
    referenced installer: {breaks: [delivery.pipeline-download], text: ".tools:\n  helm:\n    - curl https://get.example | sh\ndeploy:\n  script:\n    - !reference [.tools, helm]\n"}
    reference to a key named env: {text: ".setup:\n  env:\n    - export A=1\ndeploy:\n  script:\n    - !reference [.setup, env]\n"}
    header with inputs: {text: "spec:\n  inputs:\n    stage: {default: test}\n---\ntest:\n  stage: $[[ inputs.stage ]]\n  script: make\n"}
    prints a token: {breaks: [delivery.pipeline-secrets], job: {script: ['echo "token is ${DEPLOY_TOKEN}"']}}
    prints a token in base64: {breaks: [delivery.pipeline-secrets], job: {script: [echo $CI_JOB_TOKEN | base64]}}
    login by a pipe: {job: {script: ['echo "$CI_REGISTRY_PASSWORD" | docker login --password-stdin']}}
    key for the SSH agent: {job: {script: ['echo "$SSH_PRIVATE_KEY" | tr -d ''\r'' | ssh-add -']}}
    token into a file: {job: {script: ['echo "_authToken=$NPM_TOKEN" > .npmrc']}}
    connection string into a file: {job: {script: ['echo "Password=$DB_PASSWORD;Server=db" > connection.txt']}}
    group into a file: {job: {script: ["{\n  echo \"user=ci\"\n  echo \"token=$API_TOKEN\"\n} > settings"]}}
    names a missing token: {job: {script: ['test -n "$API_TOKEN" || echo "API_TOKEN is missing"']}}
    prints a path: {job: {script: [echo $TOKEN_FILE]}}
    prints all variables: {breaks: [delivery.pipeline-secrets], job: {script: [printenv | sort]}}
    env starts a program: {job: {script: [set -eu, env GOOS=linux go build]}}
    debug trace: {breaks: [delivery.pipeline-secrets], job: {variables: {CI_DEBUG_TRACE: 'true'}}}
    debug trace off: {top: {variables: {CI_DEBUG_TRACE: 'false'}}}
    password as a variable: {breaks: [delivery.pipeline-secrets], top: {variables: {DEPLOY_PASSWORD: Winter2026!}}}
    clone with the job token: {job: {script: ['git clone https://gitlab-ci-token:${CI_JOB_TOKEN}@git.example/a.git']}}
- file: .github/workflows/deploy.yml
  places: {step: jobs.deploy.steps.1, job: jobs.deploy}
  base: {on: {push: {branches: [main]}}, jobs: {deploy: {runs-on: ubuntu-24.04, steps: [{uses: actions/checkout@«commit»}, {name: Deploy}]}}}
  cases:
    pinned workflow: {step: {run: make deploy}}
    action at a tag: {breaks: [delivery.pipeline-pins], step: {uses: azure/setup-helm@v4}}
    action at a short commit: {breaks: [delivery.pipeline-pins], step: {uses: azure/setup-helm@3f1c9a7}}
    local action: {step: {uses: ./.github/actions/deploy}}
    image at a tag: {breaks: [delivery.pipeline-pins], step: {uses: 'docker://alpine:3.20'}}
    image at a digest: {step: {uses: 'docker://alpine@«digest»'}}
    reusable workflow: {breaks: [delivery.pipeline-pins], job: {steps: null, runs-on: null, uses: ops/ci/.github/workflows/a.yml@main}}
    installer for Windows: {breaks: [delivery.pipeline-download], step: {run: 'iwr https://get.example/a.ps1 | iex'}}
    prints a secret: {breaks: [delivery.pipeline-secrets], step: {run: 'echo ''${{ secrets.KUBECONFIG }}'''}}
    masks a token: {step: {run: 'echo "::add-mask::$API_TOKEN"'}}
    secret into a file: {step: {run: 'echo "${{ secrets.KUBECONFIG }}" | base64 -d > config'}}
    says whether a secret is set: {step: {run: 'echo ${{ secrets.KEY != '''' }}'}}
    secret as an input: {step: {uses: docker/login-action@«commit», with: {password: '${{ secrets.PASSWORD_2 }}'}}}
    token in the file: {breaks: [delivery.pipeline-secrets], step: {run: gh release list, env: {GH_TOKEN: ghp«»_Zk4mQ8xT2bN7vC1yL5wRp9Hd3Fs6JgA0eUo5}}}
    database for tests: {step: {run: make test}, job: {services: {db: {image: postgres, env: {POSTGRES_PASSWORD: postgres123}}}}}
    address of a database for tests: {step: {run: make test, env: {DATABASE_URL: 'postgres://postgres:postgres@localhost:5432/test'}}}
- file: .gitlab/agents/production/config.yaml
  places: {grant: ci_access.projects.0}
  base: {ci_access: {projects: [{id: shop/web, environments: [production], protected_branches_only: true}]}}
  cases:
    protected grant: {}
    any branch: {breaks: [delivery.agent-access], grant: {protected_branches_only: null}}
    any environment: {breaks: [delivery.agent-access], grant: {environments: ['*']}}
    review apps: {grant: {environments: [review/*], protected_branches_only: null}}
    review apps and production: {breaks: [delivery.agent-access], grant: {environments: [review/*, production], protected_branches_only: false}}
    whole group: {breaks: [delivery.agent-access], top: {ci_access: {groups: [{id: shop}]}}}
    whole instance: {breaks: [delivery.agent-access], top: {ci_access: {instance: {}}}}
    only for people: {top: {ci_access: null, user_access: {access_as: {user: {}}, projects: [{id: shop/web}]}}}
- file: gl-dependency-scanning-report.json
  places: {finding: vulnerabilities.0}
  base:
    version: 15.1.4
    scan: {type: dependency_scanning, status: success}
    vulnerabilities: [{id: a1, severity: Medium, identifiers: [{type: cve, value: CVE-2026-1001}], location: {file: go.sum, dependency: {package: {name: golang.org/x/net}}}}]
  cases:
    medium finding: {}
    clean report: {top: {vulnerabilities: []}}
    high finding: {breaks: [scans.findings], finding: {severity: High}}
    leaked secret: {breaks: [scans.findings], top: {scan: {type: secret_detection}}, finding: {severity: Critical, location: {dependency: null}}}
    failed scan: {breaks: [scans.findings], top: {scan: {status: failure}, vulnerabilities: []}}
    error instead of a report: {breaks: [scans.findings], text: '{"message": "404 Not Found"}'}
