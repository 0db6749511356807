# SPDX-License-Identifier: Apache-2.0
paths:
  /v1/decisions/{id}:
    get:
      operationId: getDecision
      summary: Says whether a decision lets its change through now
      description: >-
        Poll this address while the change waits, and follow `next`. The status is `allow` only if a verified record allows the same set
        and nothing has revoked that record. A job may read the decisions that were made with its own id token.
      parameters:
        - name: id
          in: path
          required: true
          description: The id of the decision, as `check` and the webhook print it.
          schema: {type: string}
      responses:
        '200':
          description: The status of the decision. A denial is also returned with 200, so read `status`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DecisionStatus'}
        '401': {$ref: '#/components/responses/Refused'}
        '403': {$ref: '#/components/responses/Refused'}
        '404': {$ref: '#/components/responses/Refused'}
        '503': {$ref: '#/components/responses/Refused'}
  /v1/decisions/{id}/findings:
    get:
      operationId: getFindings
      summary: Returns the messages of a decision's findings
      description: A record holds no messages, so the server evaluates the stored inputs again. Secret values are hidden.
      parameters:
        - {name: id, in: path, required: true, description: The id of the decision., schema: {type: string}}
      responses:
        '200':
          description: The messages, as far as they could be found.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [entry, findings]
                properties:
                  entry: {type: integer, description: The number of the record in the ledger.}
                  findings:
                    type: array
                    description: In the order of the record's findings.
                    items: {type: object, additionalProperties: false, properties: {message: {type: string}, remedy: {type: string}}}
                  lack: {type: string, description: Why messages are missing.}
        '401': {$ref: '#/components/responses/Refused'}
        '403': {$ref: '#/components/responses/Refused'}
        '404': {$ref: '#/components/responses/Refused'}
        '503': {$ref: '#/components/responses/Refused'}
components:
  schemas:
    DecisionStatus:
      type: object
      additionalProperties: false
      required: [id, status, next, reasons, page]
      properties:
        id: {type: string}
        status:
          enum: [pending, allow, deny]
          description: '`pending`: only approvals, time, a lift, or the check that counts them are missing.'
        next:
          enum: [wait, check-again, apply, stop]
          description: The next step of a pipeline. `check-again` means to run `countersign check` with the same objects.
        pollSeconds: {type: integer, description: 'With `next: wait`, the time until the next request.'}
        notBefore:
          type: string
          format: date-time
          description: With `pending`, the end of the soak and the freezes. Absent if the change waits for no time, or for an unknown one.
        reasons:
          type: array
          description: Empty for an allow.
          items: {$ref: '#/components/schemas/DecisionReason'}
        omittedReasons: {type: integer, description: The number of further blocking findings.}
        allowedBy:
          $ref: '#/components/schemas/DecisionReference'
          description: With `allow`, the record that allows the set. This is the decision itself, or a later check.
        laterCheck:
          $ref: '#/components/schemas/DecisionReference'
          description: With `pending` or `deny`, the later check of the same set that the status rests on.
        record: {$ref: '#/components/schemas/DecisionRecord'}
        approvals:
          type: array
          description: One item for each role. Absent if the record does not verify.
          items:
            type: object
            additionalProperties: false
            required: [role, count, given, able]
            properties:
              role: {type: string}
              count: {type: integer, description: The number of approvals that the role must give.}
              lifts:
                type: array
                items: {enum: [freezes, promotion]}
                description: Set if the role is not required. It is listed only while it can lift these, or if it has lifted them.
              given: {type: array, items: {type: string}}
              able: {type: array, items: {type: string}, description: The people who can give a missing approval.}
        page: {type: string, description: The path of the decision's page in the web UI.}
    DecisionReason:
      type: object
      additionalProperties: false
      required: [code, message]
      properties:
        code:
          type: string
          description: >-
            The rule of a finding, or one of `approval.missing`, `release.pending`, `check.needed`, `approval.rejected`,
            `record.unverified`, `record.revoked`, `record.expired`, `record.superseded`, `record.refused`, `record.audit`, `statement.revoked`,
            `statement.unverified` and `findings`.
        message: {type: string, description: 'For a finding this is the title of its rule, because records hold no messages.'}
        severity: {enum: [critical, high, medium, low]}
        object: {type: string, description: '`<group>/<Kind>/<namespace>/<name>`'}
        path: {type: string, description: A JSON pointer into the object.}
    DecisionReference:
      type: object
      additionalProperties: false
      required: [id, entry, digest, time]
      properties:
        id: {type: string}
        entry: {type: integer, description: The number of the record in the ledger.}
        digest: {type: string, description: The digest of the signed statement.}
        time: {type: string, format: date-time}
        startBy: {type: string, format: date-time, description: The set must be applied for the first time by then.}
    DecisionRecord:
      type: object
      description: The decision as it was recorded. Absent if the record does not verify.
      additionalProperties: false
      required: [id, entry, digest, time, phase, verdict, set]
      properties:
        id: {type: string}
        entry: {type: integer}
        digest: {type: string}
        time: {type: string, format: date-time}
        startBy: {type: string, format: date-time}
        phase: {enum: [check, admission, audit]}
        verdict: {enum: [allow, deny, error], description: The verdict at that time. Use `status` to decide.}
        set: {type: string, description: The digest of the objects.}
        environment: {type: string}
        application: {type: string}
