# Generated from ui/*/openapi.yaml by npm run generate -- openapi.
openapi: 3.1.0
info:
  title: Countersign
  version: v1
  description: Reads decisions, deployments, approvals and records on the port of `countersign serve --ui-listen`. See reference/api.md.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: /
security:
  - jobToken: []
  - session: []
paths:
  /v1/approvals:
    get:
      operationId: listApprovals
      summary: Lists the signatures that are missing, and the signed approvals, rejections and revocations
      description: The newest entry comes first. The status is 503 while statements or the ledger cannot be read, because the list would be incomplete.
      parameters:
        - name: environment
          in: query
          schema:
            type: string
        - name: state
          in: query
          description: '`answered` stands for every state but `waiting`.'
          schema:
            type: string
            enum:
              - waiting
              - answered
              - approved
              - rejected
              - revoked
        - name: kind
          in: query
          schema:
            type: string
            enum:
              - change
              - waiver
        - name: subject
          in: query
          description: The digest of a set or of a waiver.
          schema:
            type: string
        - name: person
          in: query
          description: A person who has signed, or who can sign.
          schema:
            type: string
        - name: limit
          in: query
          schema:
            type: integer
            minimum: 1
            maximum: 500
            default: 50
        - name: before
          in: query
          description: The value of `next` of the previous page.
          schema:
            type: string
        - name: format
          in: query
          schema:
            type: string
            enum:
              - json
              - csv
      responses:
        '200':
          description: One page. For CSV, the Link header names the next page.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalList'
            text/csv:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Refused'
  /v1/decisions/{id}:
    get:
      operationId: getDecision
      summary: Says whether a decision lets its change through now
      description: Poll this address while the change waits, and follow `next`. The status is `allow` only if a verified record allows the same set and nothing has revoked that record. A job may read the decisions that were made with its own id token.
      parameters:
        - name: id
          in: path
          required: true
          description: The id of the decision, as `check` and the webhook print it.
          schema:
            type: string
      responses:
        '200':
          description: The status of the decision. A denial is also returned with 200, so read `status`.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DecisionStatus'
        '401':
          $ref: '#/components/responses/Refused'
        '403':
          $ref: '#/components/responses/Refused'
        '404':
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Refused'
        default:
          $ref: '#/components/responses/Refused'
  /v1/decisions/{id}/findings:
    get:
      operationId: getFindings
      summary: Returns the messages of a decision's findings
      description: A record holds no messages, so the server evaluates the stored inputs again. Secret values are hidden.
      parameters:
        - name: id
          in: path
          required: true
          description: The id of the decision.
          schema:
            type: string
      responses:
        '200':
          description: The messages, as far as they could be found.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                  - entry
                  - findings
                properties:
                  entry:
                    type: integer
                    description: The number of the record in the ledger.
                  findings:
                    type: array
                    description: In the order of the record's findings.
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        message:
                          type: string
                        remedy:
                          type: string
                  lack:
                    type: string
                    description: Why messages are missing.
        '401':
          $ref: '#/components/responses/Refused'
        '403':
          $ref: '#/components/responses/Refused'
        '404':
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Refused'
        default:
          $ref: '#/components/responses/Refused'
  /v1/deployments:
    get:
      operationId: listDeployments
      summary: Lists changes with their stage and history
      description: A change is one set of objects in one environment. The change with the latest check comes first. With `stage` or `project`, a page can be short or empty and still have `next`.
      parameters:
        - name: environment
          in: query
          schema:
            type: string
        - name: project
          in: query
          description: The repository in the job's id token, or else the application.
          schema:
            type: string
        - name: stage
          in: query
          schema:
            $ref: '#/components/schemas/DeploymentStage'
        - name: limit
          in: query
          schema:
            type: integer
            minimum: 1
            maximum: 500
            default: 50
        - name: before
          in: query
          description: The value of `next` of the page before.
          schema:
            type: string
        - name: format
          in: query
          schema:
            type: string
            enum:
              - json
              - csv
      responses:
        '200':
          description: One page of changes. For CSV, the header `Link` names the next page.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                  - deployments
                properties:
                  deployments:
                    type: array
                    items:
                      $ref: '#/components/schemas/Deployment'
                  next:
                    type: string
                  incomplete:
                    type: string
                    description: Why changes may be missing or out of date. CSV is refused with 503 then.
            text/csv:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Refused'
  /v1/records:
    get:
      operationId: listRecords
      summary: Lists the records of the ledger, the newest first
      description: The list shows what each record says, without verifying its signature. All filters must match, and an unknown parameter is refused. The status is 503 while the server has not read the whole ledger.
      parameters:
        - name: environment
          in: query
          description: The name of an environment.
          schema:
            type: string
        - name: kind
          in: query
          description: The kind of the statement.
          schema:
            enum:
              - decision
              - applied
              - delivery-event
              - drift
              - comparison
              - other
        - name: phase
          in: query
          description: Where a decision was made.
          schema:
            enum:
              - check
              - admission
              - audit
        - name: verdict
          in: query
          description: '`deny` leaves out `pending`.'
          schema:
            enum:
              - allow
              - deny
              - pending
              - error
        - name: id
          in: query
          description: The id of a decision.
          schema:
            type: string
        - name: rule
          in: query
          description: A rule that failed, warned or was waived.
          schema:
            type: string
        - name: application
          in: query
          description: The application.
          schema:
            type: string
        - name: project
          in: query
          description: The repository of the job, or else the application.
          schema:
            type: string
        - name: group
          in: query
          description: The group of that project.
          schema:
            type: string
        - name: team
          in: query
          description: The team label, or else the namespace.
          schema:
            type: string
        - name: requester
          in: query
          description: The person or account that requested the change.
          schema:
            type: string
        - name: set
          in: query
          description: The digest of a set of objects.
          schema:
            type: string
            pattern: ^(sha256:)?[0-9a-f]{64}$
        - name: digest
          in: query
          description: The digest of a statement.
          schema:
            type: string
            pattern: ^(sha256:)?[0-9a-f]{64}$
        - name: from
          in: query
          description: 'The earliest time: RFC 3339, or a date in UTC.'
          schema:
            type: string
        - name: to
          in: query
          description: 'The latest time: RFC 3339, or a date in UTC.'
          schema:
            type: string
        - name: limit
          in: query
          description: The size of a page.
          schema:
            type: integer
            minimum: 1
            maximum: 500
            default: 50
        - name: before
          in: query
          description: The value of `next` from the page before.
          schema:
            type: integer
            minimum: 0
        - name: format
          in: query
          description: The format of the response.
          schema:
            enum:
              - json
              - csv
      responses:
        '200':
          description: One page. In CSV, the header `Link` has the address of the next page.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordList'
            text/csv:
              schema:
                type: string
        '400':
          $ref: '#/components/responses/Refused'
        '401':
          $ref: '#/components/responses/Refused'
        '403':
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Refused'
        default:
          $ref: '#/components/responses/Refused'
  /v1/records/search:
    get:
      operationId: searchRecords
      summary: Returns the signed records that match, the newest first
      description: '`countersign records` and `countersign explain` use this route. A page may be shorter than `limit`, or empty, and still have `next`.'
      parameters:
        - name: terms
          in: query
          description: Lists of `{"name", "value"}` in JSON. A record must match one term of every list. The names are `id`, `type`, `phase`, `verdict`, `environment`, `actor`, `rule`, `artefact` and `set`.
          schema:
            type: string
        - name: from
          in: query
          description: 'The earliest time: RFC 3339, or a date in UTC.'
          schema:
            type: string
        - name: to
          in: query
          description: 'The latest time: RFC 3339, or a date in UTC.'
          schema:
            type: string
        - name: limit
          in: query
          description: The size of a page, of which at most 250 are returned.
          schema:
            type: integer
            minimum: 1
            default: 50
        - name: before
          in: query
          description: The value of `next` from the page before.
          schema:
            type: integer
            minimum: 0
        - name: entry
          in: query
          description: Returns only this entry instead of a search.
          schema:
            type: integer
            minimum: 0
        - name: checkpoint
          in: query
          description: 'What the proofs lead to: `newest`, or the text of a checkpoint. By default the first one that holds the record.'
          schema:
            type: string
        - name: listing
          in: query
          description: With the `entry` of a decision, also returns its list of objects.
          schema:
            enum:
              - 'true'
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordPage'
        '400':
          $ref: '#/components/responses/Refused'
        '401':
          $ref: '#/components/responses/Refused'
        '403':
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Refused'
        default:
          $ref: '#/components/responses/Refused'
  /v1/records/{entry}:
    get:
      operationId: getRecord
      summary: Returns one record with its signature and its proof
      description: The response is a Sigstore bundle. Save it to a file, and verify it offline with `countersign verify record`.
      parameters:
        - name: entry
          in: path
          required: true
          description: The number in the ledger.
          schema:
            type: integer
            minimum: 0
      responses:
        '200':
          description: A Sigstore bundle.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordBundle'
        '400':
          $ref: '#/components/responses/Refused'
        '401':
          $ref: '#/components/responses/Refused'
        '403':
          $ref: '#/components/responses/Refused'
        '404':
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Refused'
        default:
          $ref: '#/components/responses/Refused'
  /v1/reports/summary:
    get:
      operationId: getSummary
      summary: The state of all environments that the caller may see
      description: The same value as the overview of the web UI and `countersign status`. With `table`, the response is that table as CSV. A CSV file cannot say that it is incomplete, so it is refused with 503 while `incomplete` has an entry.
      parameters:
        - name: environment
          in: query
          description: Only this environment.
          schema:
            type: string
        - name: days
          in: query
          description: The days that `organisation` covers.
          schema:
            type: integer
            minimum: 1
            maximum: 366
            default: 30
        - name: table
          in: query
          description: The table to return as CSV.
          schema:
            enum:
              - environments
              - trend
              - exceptions
              - health
              - projects
              - teams
              - groups
              - rules
        - name: format
          in: query
          description: '`csv` requires `table`.'
          schema:
            enum:
              - json
              - csv
        - name: project
          in: query
          description: 'With `table=exceptions`: only those of this project.'
          schema:
            type: string
        - name: team
          in: query
          description: 'With `table=exceptions`: only those of this team.'
          schema:
            type: string
        - name: group
          in: query
          description: 'With `table=exceptions`: only those of this group.'
          schema:
            type: string
      responses:
        '200':
          description: The summary, or one of its tables.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Summary'
            text/csv:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Refused'
  /v1/reports/figures:
    get:
      operationId: getFigures
      summary: Changes, time to production, wait for approval, rollbacks, exceptions and drift, by team and by week
      description: Only statements that a trusted key has signed count, and only those of environments that the caller may see. With `table`, the response is that table as CSV, which is refused with 503 while `incomplete` has an entry.
      parameters:
        - name: environment
          in: query
          description: Only this environment. The default is those of the tiers `production` and `other`.
          schema:
            type: string
        - name: team
          in: query
          description: Only this team. `(none)` selects the changes without one.
          schema:
            type: string
        - name: weeks
          in: query
          description: The number of weeks, including the current one.
          schema:
            type: integer
            minimum: 1
            maximum: 53
            default: 12
        - name: table
          in: query
          description: The table to return as CSV.
          schema:
            enum:
              - changes
              - production
              - approval
              - rollbacks
              - exceptions
              - drift
              - teams
        - name: format
          in: query
          description: '`csv` requires `table`.'
          schema:
            enum:
              - json
              - csv
      responses:
        '200':
          description: The figures, or one of their tables.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Figures'
            text/csv:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Refused'
  /v1/reports/history:
    get:
      operationId: getHistory
      summary: What ran in the environments at an earlier time, who approved it, and with which records
      description: The same value as `countersign status --at`. Only statements that a key of the webhook has signed count.
      parameters:
        - name: at
          in: query
          description: A time in the past. A date means its start in UTC. The default is now.
          schema:
            type: string
        - name: environment
          in: query
          description: Only this environment.
          schema:
            type: string
      responses:
        '200':
          description: The state at that time.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/History'
        default:
          $ref: '#/components/responses/Refused'
components:
  securitySchemes:
    jobToken:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: The id token of a job, from one of the Project's issuers.
    session:
      type: apiKey
      in: cookie
      name: __Host-countersign-session
      description: The cookie of a login. On plain http its name has no `__Host-`, and on a port of its own it ends with `-PORT`.
  responses:
    Refused:
      description: The request was refused, or the server failed. An error never means that a change is allowed.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Refusal'
  schemas:
    Refusal:
      type: object
      additionalProperties: false
      required:
        - error
      properties:
        error:
          type: object
          additionalProperties: false
          required:
            - code
            - message
            - hint
          properties:
            code:
              type: string
              description: One of the codes in reference/errors.md, such as `UI_NOT_FOUND`.
            message:
              type: string
            hint:
              type: string
              description: The next step to take.
    ApprovalList:
      type: object
      additionalProperties: false
      required:
        - approvals
      properties:
        approvals:
          type: array
          items:
            $ref: '#/components/schemas/ApprovalEntry'
        next:
          type: string
          description: Absent on the last page.
    ApprovalEntry:
      type: object
      description: A role that lacks approvals (`waiting`), or one signed answer (an approval, a rejection or a revocation).
      additionalProperties: false
      required:
        - id
        - state
        - kind
        - environment
        - subject
        - name
        - time
        - role
        - href
      properties:
        id:
          type: string
          pattern: ^[0-9a-f]{32}$
        state:
          type: string
          enum:
            - waiting
            - approved
            - rejected
            - revoked
          description: '`revoked` is the revocation of a waiver. A revoked approval stays `approved`, with `counts: false`.'
        kind:
          type: string
          enum:
            - change
            - waiver
        environment:
          type: string
        subject:
          type: string
          pattern: ^[0-9a-f]{64}$
          description: SHA-256 of the set, or of the statement of the waiver.
        name:
          type: string
          description: The change or waiver in words.
        time:
          type: string
          format: date-time
          description: Since when the request waits, or when the answer was signed.
        role:
          type: string
        href:
          type: string
          description: The path of its page in the web UI.
        requester:
          type: string
        missing:
          type: integer
          minimum: 1
          description: The number of approvals that the role still needs.
        able:
          type: array
          items:
            type: string
          description: The people who can give a missing approval.
        person:
          type: string
          description: The signer of an answer.
        how:
          type: string
          enum:
            - key
            - login
            - forge
          description: '`forge` is weaker: the approval was imported, and covers a merge request or run instead of these objects.'
        source:
          type: string
          description: The origin of an imported approval, such as `GitLab merge request 42`.
        statement:
          type: string
          pattern: ^[0-9a-f]{64}$
          description: SHA-256 of the signed statement.
        comment:
          type: string
          description: The comment of an approval, or the reason of a rejection or revocation.
        expires:
          type: string
          format: date-time
        counts:
          type: boolean
          description: Whether a check would count the answer now.
        why:
          type: string
          description: Why the answer does not count now.
    DecisionStatus:
      type: object
      additionalProperties: false
      required:
        - id
        - status
        - next
        - reasons
        - page
      properties:
        id:
          type: string
        status:
          enum:
            - pending
            - allow
            - deny
          description: '`pending`: only approvals, time, a lift, or the check that counts them are missing.'
        next:
          enum:
            - wait
            - check-again
            - apply
            - stop
          description: The next step of a pipeline. `check-again` means to run `countersign check` with the same objects.
        pollSeconds:
          type: integer
          description: 'With `next: wait`, the time until the next request.'
        notBefore:
          type: string
          format: date-time
          description: With `pending`, the end of the soak and the freezes. Absent if the change waits for no time, or for an unknown one.
        reasons:
          type: array
          description: Empty for an allow.
          items:
            $ref: '#/components/schemas/DecisionReason'
        omittedReasons:
          type: integer
          description: The number of further blocking findings.
        allowedBy:
          $ref: '#/components/schemas/DecisionReference'
          description: With `allow`, the record that allows the set. This is the decision itself, or a later check.
        laterCheck:
          $ref: '#/components/schemas/DecisionReference'
          description: With `pending` or `deny`, the later check of the same set that the status rests on.
        record:
          $ref: '#/components/schemas/DecisionRecord'
        approvals:
          type: array
          description: One item for each role. Absent if the record does not verify.
          items:
            type: object
            additionalProperties: false
            required:
              - role
              - count
              - given
              - able
            properties:
              role:
                type: string
              count:
                type: integer
                description: The number of approvals that the role must give.
              lifts:
                type: array
                items:
                  enum:
                    - freezes
                    - promotion
                description: Set if the role is not required. It is listed only while it can lift these, or if it has lifted them.
              given:
                type: array
                items:
                  type: string
              able:
                type: array
                items:
                  type: string
                description: The people who can give a missing approval.
        page:
          type: string
          description: The path of the decision's page in the web UI.
    DecisionReason:
      type: object
      additionalProperties: false
      required:
        - code
        - message
      properties:
        code:
          type: string
          description: The rule of a finding, or one of `approval.missing`, `release.pending`, `check.needed`, `approval.rejected`, `record.unverified`, `record.revoked`, `record.expired`, `record.superseded`, `record.refused`, `record.audit`, `statement.revoked`, `statement.unverified` and `findings`.
        message:
          type: string
          description: For a finding this is the title of its rule, because records hold no messages.
        severity:
          enum:
            - critical
            - high
            - medium
            - low
        object:
          type: string
          description: '`<group>/<Kind>/<namespace>/<name>`'
        path:
          type: string
          description: A JSON pointer into the object.
    DecisionReference:
      type: object
      additionalProperties: false
      required:
        - id
        - entry
        - digest
        - time
      properties:
        id:
          type: string
        entry:
          type: integer
          description: The number of the record in the ledger.
        digest:
          type: string
          description: The digest of the signed statement.
        time:
          type: string
          format: date-time
        startBy:
          type: string
          format: date-time
          description: The set must be applied for the first time by then.
    DecisionRecord:
      type: object
      description: The decision as it was recorded. Absent if the record does not verify.
      additionalProperties: false
      required:
        - id
        - entry
        - digest
        - time
        - phase
        - verdict
        - set
      properties:
        id:
          type: string
        entry:
          type: integer
        digest:
          type: string
        time:
          type: string
          format: date-time
        startBy:
          type: string
          format: date-time
        phase:
          enum:
            - check
            - admission
            - audit
        verdict:
          enum:
            - allow
            - deny
            - error
          description: The verdict at that time. Use `status` to decide.
        set:
          type: string
          description: The digest of the objects.
        environment:
          type: string
        application:
          type: string
    DeploymentStage:
      type: string
      enum:
        - denied
        - waiting
        - rejected
        - approved
        - unverified
        - released
        - refused
        - expired
        - applying
        - admitted
        - applied
        - superseded
        - rolled-back
        - revoked
    Deployment:
      type: object
      additionalProperties: false
      required:
        - environment
        - set
        - name
        - decision
        - since
        - stage
        - note
        - way
        - approvals
        - objects
        - images
        - page
      properties:
        environment:
          type: string
        set:
          type: string
          description: SHA-256 (hex) of the set.
        name:
          type: string
          description: A name for people, such as `shop 2.1.0`.
        application:
          type: string
        project:
          type: string
        group:
          type: string
        team:
          type: string
        requester:
          type: string
        decision:
          type: string
          description: The id of the latest check.
        since:
          type: string
          format: date-time
          description: The time of the first check.
        stage:
          $ref: '#/components/schemas/DeploymentStage'
        note:
          type: string
          description: The stage in words.
        remedy:
          type: string
          description: The next thing to do.
        waitsFor:
          type: array
          items:
            type: string
          description: The rules of the soaks, metrics and freezes that hold it back.
        notBefore:
          type: string
          format: date-time
          description: From when it can pass without a lift.
        successor:
          type: string
          description: The digest of the set that has replaced it.
        way:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - step
              - text
            properties:
              step:
                type: string
                enum:
                  - checked
                  - approved
                  - rejected
                  - released
                  - applied
                  - ready
                  - superseded
                  - rolled-back
                  - revoked
              text:
                type: string
                description: The step in words, such as `approved 1 of 2`.
              time:
                type: string
                format: date-time
              by:
                type: string
        approvals:
          type: object
          description: For a released change, the approvals that its record counted. Otherwise the approvals that count now.
          additionalProperties: false
          required:
            - state
            - roles
          properties:
            state:
              type: string
              enum:
                - unneeded
                - waiting
                - approved
                - rejected
            roles:
              type: array
              items:
                type: object
                additionalProperties: false
                required:
                  - role
                  - count
                  - given
                  - able
                properties:
                  role:
                    type: string
                  count:
                    type: integer
                  lifts:
                    type: array
                    items:
                      enum:
                        - freezes
                        - promotion
                    description: Set if the role is needed only to lift these.
                  given:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required:
                        - person
                        - how
                      properties:
                        person:
                          type: string
                        how:
                          type: string
                          enum:
                            - key
                            - login
                            - forge
                        time:
                          type: string
                          format: date-time
                  able:
                    type: array
                    items:
                      type: string
                    description: The people who can still approve in this role.
        objects:
          type: integer
        images:
          type: array
          items:
            type: string
        page:
          type: string
          description: The path of the change's page in the web UI.
    RecordList:
      type: object
      additionalProperties: false
      required:
        - records
      properties:
        records:
          type: array
          items:
            $ref: '#/components/schemas/RecordEntry'
        next:
          type: integer
          description: The value of `before` for the next page. Absent on the last page.
    RecordPage:
      type: object
      additionalProperties: false
      required:
        - records
      properties:
        records:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - entry
              - record
            properties:
              entry:
                type: integer
                description: The number in the ledger, from 0.
              record:
                $ref: '#/components/schemas/RecordBundle'
              listing:
                type: string
                description: The text of `set.txt`.
        next:
          type: integer
          description: The value of `before` for the next page. Absent on the last page.
    RecordEntry:
      type: object
      additionalProperties: false
      required:
        - entry
        - kind
        - failed
        - warned
        - waived
        - predicateType
        - digest
      properties:
        entry:
          type: integer
          description: The number in the ledger, from 0.
        time:
          type: string
          description: RFC 3339.
        kind:
          enum:
            - decision
            - applied
            - delivery-event
            - drift
            - comparison
            - other
        id:
          type: string
        phase:
          type: string
        verdict:
          enum:
            - allow
            - deny
            - pending
            - error
          description: '`pending` is a denial that only missing approvals caused.'
        basis:
          type: string
        environment:
          type: string
        application:
          type: string
        project:
          type: string
        group:
          type: string
        team:
          type: string
        requester:
          type: string
        set:
          type: string
          description: SHA-256 (hex) of the set of objects.
        object:
          type: string
          description: The id of the first object.
        objects:
          type: integer
          description: The number of all objects.
        failed:
          type: array
          items:
            type: string
          description: The rules that block.
        warned:
          type: array
          items:
            type: string
        waived:
          type: array
          items:
            type: string
          description: The rules that were waived or exempted.
        predicateType:
          type: string
        digest:
          type: string
          description: SHA-256 (hex) of the statement.
    RecordBundle:
      type: object
      additionalProperties: false
      required:
        - mediaType
        - verificationMaterial
        - dsseEnvelope
      properties:
        mediaType:
          type: string
        verificationMaterial:
          type: object
          description: The id of the key, and the proof of inclusion in the ledger.
        dsseEnvelope:
          type: object
          description: The statement and its signature.
    Figures:
      type: object
      additionalProperties: false
      required:
        - time
        - incomplete
        - environments
        - total
        - weeks
        - teams
      properties:
        time:
          type: string
          format: date-time
        incomplete:
          type: array
          items:
            type: string
          description: Why the figures may be too low. Empty if the whole ledger was read.
        environments:
          type: array
          items:
            type: string
          description: The environments that are counted.
        total:
          $ref: '#/components/schemas/FigureValues'
        weeks:
          $ref: '#/components/schemas/FigureWeeks'
        teams:
          description: The most changes first. The entry without a name has the changes that belong to no team.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - total
              - weeks
            properties:
              name:
                type: string
              total:
                $ref: '#/components/schemas/FigureValues'
              weeks:
                $ref: '#/components/schemas/FigureWeeks'
    FigureWeeks:
      description: The oldest first; the last one is still running.
      type: array
      items:
        $ref: '#/components/schemas/FigureValues'
        required:
          - from
    FigureValues:
      description: A median or a share of nothing is absent.
      type: object
      additionalProperties: false
      required:
        - changes
        - rollbacks
        - promoted
        - approved
        - waivers
        - breakGlass
        - lifts
        - drift
        - withoutRecord
        - unverified
      properties:
        from:
          type: string
          format: date
          description: The Monday of a week in UTC.
        changes:
          type: integer
          description: Deployments and rollbacks.
        rollbacks:
          type: integer
        rollbackShare:
          type: number
          minimum: 0
          maximum: 1
        promoted:
          type: integer
          description: The changes with a new image that an earlier environment had.
        secondsToProduction:
          type: integer
          description: The median for these changes.
        approved:
          type: integer
          description: The changes that waited for approval.
        secondsToApproval:
          type: integer
          description: The median for these changes.
        waivers:
          type: integer
        breakGlass:
          type: integer
        lifts:
          type: integer
        drift:
          type: integer
          description: The objects that began to drift.
        withoutRecord:
          type: integer
          description: The changes whose record the ledger lacks. Their times and exceptions are unknown.
        unverified:
          type: integer
          description: The statements that are left out, because no trusted key has signed them.
    History:
      type: object
      additionalProperties: false
      required:
        - at
        - incomplete
        - environments
      properties:
        at:
          type: string
          format: date-time
        incomplete:
          type: array
          items:
            type: string
          description: Why something may be missing. Empty if everything was read.
        environments:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - name
              - clusters
              - gaps
            properties:
              name:
                type: string
              unknown:
                type: string
                description: Why nothing is known about that time.
              clusters:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required:
                    - cluster
                    - sets
                    - drift
                  properties:
                    cluster:
                      $ref: '#/components/schemas/Cluster'
                    sets:
                      type: array
                      items:
                        $ref: '#/components/schemas/SetInForce'
                    drift:
                      $ref: '#/components/schemas/ClusterDrift'
              gaps:
                type: array
                items:
                  $ref: '#/components/schemas/CoverageGap'
                description: The gaps that lasted at that time.
    SetInForce:
      type: object
      additionalProperties: false
      required:
        - set
        - since
        - how
        - status
        - records
      properties:
        set:
          type: string
          description: SHA-256 (hex) of the set.
        since:
          type: string
          format: date-time
        how:
          enum:
            - applied
            - rolled-back
            - adopted
            - reinstated
        status:
          description: The webhook's last report by then. `started` means none. `admitted` means that nothing was read back.
          enum:
            - started
            - admitted
            - partial
            - extra
            - complete
            - ready
        completeAt:
          type: string
          format: date-time
        readyAt:
          type: string
          format: date-time
        records:
          description: The record that started the set comes first. Of a record that the server lacks, at most `digest` and the names of the approvers are known.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - digest
            properties:
              digest:
                type: string
              id:
                type: string
              time:
                type: string
                format: date-time
              approvers:
                description: Empty if the rules alone allowed the set.
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required:
                    - person
                  properties:
                    person:
                      type: string
                    role:
                      type: string
              revoked:
                type: string
                description: Why the record no longer counted at that time.
        application:
          type: string
        revision:
          type: string
        images:
          type: array
          items:
            type: string
        objects:
          type: integer
    Cluster:
      type: object
      additionalProperties: false
      properties:
        name:
          type: string
        uid:
          type: string
          description: The uid of the namespace kube-system.
    ClusterDrift:
      type: object
      additionalProperties: false
      required:
        - cluster
        - state
        - text
        - count
        - objects
        - unreadable
      properties:
        cluster:
          $ref: '#/components/schemas/Cluster'
        state:
          enum:
            - same
            - differs
            - unknown
        text:
          type: string
        unknown:
          type: string
          description: Why there may be drift besides `objects`.
        comparedAt:
          type: string
          format: date-time
          description: When the server last compared everything.
        asOf:
          type: string
          format: date-time
          description: When the server last signed a statement. Later drift is unknown if it has stopped.
        count:
          type: integer
          description: The number of objects with drift. `objects` has at most 500.
        objects:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - id
              - kind
              - since
              - paths
            properties:
              id:
                type: string
              kind:
                enum:
                  - changed
                  - missing
                  - unapproved
              since:
                type: string
                format: date-time
              paths:
                type: array
                items:
                  type: string
              manager:
                type: string
                description: The last field manager. The writer chooses this name.
              set:
                type: string
                description: The set that decides the object.
              by:
                type: object
                additionalProperties: false
                required:
                  - user
                  - under
                properties:
                  user:
                    type: string
                  under:
                    enum:
                      - on-call
                      - break-glass
        unreadable:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - group
              - resource
              - why
            properties:
              group:
                type: string
              resource:
                type: string
              namespace:
                type: string
              why:
                enum:
                  - forbidden
                  - unavailable
    CoverageGap:
      type: object
      additionalProperties: false
      required:
        - from
        - text
        - result
        - afterwards
      properties:
        from:
          type: string
          format: date-time
        to:
          type: string
          format: date-time
          description: Absent while the gap lasts.
        text:
          type: string
        result:
          enum:
            - same
            - differs
            - unknown
          description: The result of the comparison after the gap.
        afterwards:
          type: string
          description: That result in words.
    Summary:
      type: object
      additionalProperties: false
      required:
        - time
        - headline
        - attention
        - incomplete
        - hasDecisions
        - environments
        - trend
        - exceptions
        - health
        - organisation
      properties:
        time:
          type: string
          format: date-time
        headline:
          type: string
        attention:
          description: The items that need attention, the most urgent first.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - state
              - text
              - href
            properties:
              state:
                enum:
                  - failing
                  - unknown
                  - warning
                  - waiting
              text:
                type: string
              href:
                type: string
                description: The path of the page with the details.
        incomplete:
          description: Why lists and counts may lack something. Trust an empty list or a zero elsewhere only if this list is empty.
          type: array
          items:
            type: string
        hasDecisions:
          type: boolean
        environments:
          description: From the first to production.
          type: array
          items:
            $ref: '#/components/schemas/SummaryEnvironment'
        ways:
          description: The way of each application, by name. Only a Project with a promotion or with teams has this field.
          type: array
          items:
            $ref: '#/components/schemas/SummaryWay'
        trend:
          $ref: '#/components/schemas/SummaryTrend'
        exceptions:
          description: The oldest first; exemptions come last.
          type: array
          items:
            $ref: '#/components/schemas/SummaryException'
        health:
          $ref: '#/components/schemas/SummaryHealth'
        organisation:
          description: The decisions from `from` to `to` (UTC, both included). Each table begins with the most denials.
          type: object
          additionalProperties: false
          required:
            - from
            - to
            - projects
            - teams
            - groups
            - rules
          properties:
            from:
              type: string
              format: date
            to:
              type: string
              format: date
            projects:
              type: array
              items:
                $ref: '#/components/schemas/SummaryOwner'
            teams:
              type: array
              items:
                $ref: '#/components/schemas/SummaryOwner'
            groups:
              type: array
              items:
                $ref: '#/components/schemas/SummaryOwner'
            rules:
              type: array
              items:
                type: object
                additionalProperties: false
                required:
                  - id
                  - denied
                  - waived
                  - projects
                properties:
                  id:
                    type: string
                  denied:
                    type: integer
                  waived:
                    type: integer
                  projects:
                    type: integer
                    description: The number of projects in which the rule denied.
    SummaryEnvironment:
      type: object
      additionalProperties: false
      required:
        - name
        - denied
      properties:
        name:
          type: string
        denied:
          type: integer
          description: Denials in the last seven days.
        changes:
          description: Absent if the changes could not be read.
          type: object
          additionalProperties: false
          required:
            - running
            - waiting
          properties:
            running:
              type: array
              items:
                $ref: '#/components/schemas/SummaryChange'
            lastApproved:
              $ref: '#/components/schemas/SummaryChange'
              required:
                - time
                - approvers
            waiting:
              type: array
              items:
                $ref: '#/components/schemas/SummaryChange'
                required:
                  - since
                  - needs
            blocked:
              description: Changes of the last 14 days that are blocked by more than a missing approval, and that no newer check has replaced.
              type: array
              items:
                $ref: '#/components/schemas/SummaryChange'
                required:
                  - since
                  - note
            unapplied:
              description: Changes that were released in the last 14 days and not applied, and those that are only partly applied.
              type: array
              items:
                $ref: '#/components/schemas/SummaryChange'
                required:
                  - since
                  - note
        drift:
          description: Whether the cluster runs the approved objects. Only a protected environment has the lists. Others lack the field without a cluster.
          type: object
          additionalProperties: false
          required:
            - state
            - text
          properties:
            state:
              enum:
                - same
                - differs
                - unknown
            text:
              type: string
            clusters:
              type: array
              items:
                $ref: '#/components/schemas/ClusterDrift'
            gaps:
              type: array
              items:
                $ref: '#/components/schemas/CoverageGap'
              description: Those of the last seven days.
        freezes:
          description: Absent if the environment declares no freeze.
          type: object
          additionalProperties: false
          required:
            - current
          properties:
            current:
              type: array
              items:
                $ref: '#/components/schemas/SummaryFreeze'
            until:
              type: string
              format: date-time
              description: 'While frozen: when changes may start again. Absent if that has no date.'
            next:
              $ref: '#/components/schemas/SummaryFreeze'
    SummaryFreeze:
      type: object
      additionalProperties: false
      required:
        - reason
        - start
      properties:
        reason:
          type: string
        start:
          type: string
          format: date-time
        end:
          type: string
          format: date-time
          description: Absent if the freeze lasts until it is removed.
    SummaryWay:
      type: object
      additionalProperties: false
      required:
        - application
        - steps
      properties:
        team:
          type: string
        application:
          type: string
        steps:
          description: Each environment comes after those that it promotes from.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - environment
            properties:
              environment:
                type: string
              cluster:
                type: string
                description: Set if another server serves the environment. Only its last known statements tell about it.
              runs:
                type: object
                additionalProperties: false
                required:
                  - name
                  - set
                properties:
                  name:
                    type: string
                  set:
                    type: string
              next:
                description: The version that waits here, or else the one that runs in the earlier environment. Absent if none of its images is new.
                type: object
                additionalProperties: false
                required:
                  - name
                  - set
                  - soak
                properties:
                  name:
                    type: string
                  set:
                    type: string
                  soak:
                    enum:
                      - finished
                      - running
                      - missing
                      - interrupted
                      - replaced
                      - revoked
                      - unknown
                      - no-digest
                    description: The state of its least advanced image.
                  environment:
                    type: string
                    description: The earlier environment that this state is about.
                  soakedAt:
                    type: string
                    format: date-time
                    description: When a running soak will be finished.
    SummaryChange:
      type: object
      additionalProperties: false
      required:
        - set
        - name
        - stage
      properties:
        set:
          type: string
          pattern: ^[0-9a-f]{64}$
        name:
          type: string
        stage:
          type: string
          description: As in /v1/deployments.
        project:
          type: string
        group:
          type: string
        team:
          type: string
        time:
          type: string
          format: date-time
          description: The time of the approval or release.
        approvers:
          description: Empty if the rules alone allowed the change.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - person
              - how
            properties:
              person:
                type: string
              how:
                enum:
                  - key
                  - login
                  - forge
                description: '`forge` was imported from GitLab or GitHub, and not signed.'
        since:
          type: string
          format: date-time
          description: The first check of the change.
        note:
          type: string
          description: The stage in one sentence.
        needs:
          type: array
          items:
            $ref: '#/components/schemas/SummaryRole'
          description: The required roles that lack approvals.
        waitsFor:
          type: array
          items:
            type: string
          description: The rules of the process that hold it back, such as `process.soak`.
        notBefore:
          type: string
          format: date-time
          description: From when it can pass without a lift.
        lifters:
          type: array
          items:
            $ref: '#/components/schemas/SummaryRole'
          description: The roles that can lift these rules.
    SummaryRole:
      type: object
      additionalProperties: false
      required:
        - role
        - missing
        - people
      properties:
        role:
          type: string
        missing:
          type: integer
        people:
          type: array
          items:
            type: string
          description: The people who can approve in this role.
    SummaryTrend:
      type: object
      additionalProperties: false
      required:
        - unit
        - finding
        - text
        - periods
      properties:
        unit:
          enum:
            - day
            - week
          description: '`day` while all decisions are from the last 21 days.'
        finding:
          type: string
        text:
          type: string
        periods:
          description: The oldest first; the last one is still running.
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - from
              - to
              - decisions
              - denied
              - waived
            properties:
              from:
                type: string
                format: date
              to:
                type: string
                format: date
              decisions:
                type: integer
                description: Checks and admissions.
              denied:
                type: integer
                description: A check that lacked only approvals does not count as a denial.
              waived:
                type: integer
                description: Decisions that used a waiver, an exemption or break-glass.
    SummaryException:
      type: object
      additionalProperties: false
      required:
        - kind
        - environments
        - rules
        - covers
        - reason
        - until
        - renewals
        - signers
        - owners
      properties:
        kind:
          enum:
            - waiver
            - exemption
            - break-glass
        environments:
          type: array
          items:
            type: string
        rules:
          type: array
          items:
            type: string
          description: Empty means every rule.
        covers:
          type: string
        reason:
          type: string
        ticket:
          type: string
        since:
          type: string
          format: date-time
          description: Absent for an exemption.
        until:
          type: string
          format: date-time
        renewals:
          type: integer
        signers:
          type: array
          items:
            type: string
        href:
          type: string
        owners:
          description: The owners of the latest decisions that used the exception.
          type: object
          additionalProperties: false
          required:
            - project
            - team
            - group
          properties:
            project:
              type: array
              items:
                type: string
            team:
              type: array
              items:
                type: string
            group:
              type: array
              items:
                type: string
    SummaryHealth:
      description: Only administrators and the one-time address get the details.
      type: object
      additionalProperties: false
      required:
        - state
        - checks
      properties:
        state:
          enum:
            - good
            - warning
            - failing
            - unknown
          description: The worst state among the checks.
        checks:
          type: array
          items:
            type: object
            additionalProperties: false
            required:
              - part
              - state
              - text
            properties:
              part:
                type: string
              state:
                enum:
                  - good
                  - warning
                  - failing
                  - unknown
              text:
                type: string
              next:
                type: string
    SummaryOwner:
      description: One project, team or group. The row without a name has the decisions that belong to none.
      type: object
      additionalProperties: false
      required:
        - decisions
        - denied
        - trend
        - waiting
        - exceptions
      properties:
        name:
          type: string
        decisions:
          type: integer
        denied:
          type: integer
        trend:
          type: array
          items:
            type: integer
          description: The denials in each period of the trend.
        waiting:
          type: integer
        exceptions:
          type: integer
        rule:
          description: The rule that denied most often.
          type: object
          additionalProperties: false
          required:
            - id
            - denied
          properties:
            id:
              type: string
            denied:
              type: integer
