paths:
  /v1/deployments:
    get:
      operationId: listDeployments
      summary: Lists changes with their stage and history
      description: >-
        A change is one set of objects in one environment. The change with the latest check comes first.
        With `stage` or `project`, a page can be short or empty and still have `next`.
      parameters:
        - {name: environment, in: query, schema: {type: string}}
        - {name: project, in: query, description: "The repository in the job's id token, or else the application.", schema: {type: string}}
        - {name: stage, in: query, schema: {$ref: '#/components/schemas/DeploymentStage'}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: before, in: query, description: The value of `next` of the page before., schema: {type: string}}
        - {name: format, in: query, schema: {type: string, enum: [json, csv]}}
      responses:
        '200':
          description: One page of changes. For CSV, the header `Link` names the next page.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [deployments]
                properties:
                  deployments: {type: array, items: {$ref: '#/components/schemas/Deployment'}}
                  next: {type: string}
                  incomplete: {type: string, description: Why changes may be missing or out of date. CSV is refused with 503 then.}
            text/csv:
              schema: {type: string}
        default: {$ref: '#/components/responses/Refused'}
components:
  schemas:
    DeploymentStage:
      type: string
      enum: [denied, waiting, rejected, approved, unverified, released, refused, expired, applying, admitted, applied, superseded, rolled-back, revoked]
    Deployment:
      type: object
      additionalProperties: false
      required: [environment, set, name, decision, since, stage, note, way, approvals, objects, images, page]
      properties:
        environment: {type: string}
        set: {type: string, description: SHA-256 (hex) of the set.}
        name: {type: string, description: 'A name for people, such as `shop 2.1.0`.'}
        application: {type: string}
        project: {type: string}
        group: {type: string}
        team: {type: string}
        requester: {type: string}
        decision: {type: string, description: The id of the latest check.}
        since: {type: string, format: date-time, description: The time of the first check.}
        stage: {$ref: '#/components/schemas/DeploymentStage'}
        note: {type: string, description: The stage in words.}
        remedy: {type: string, description: The next thing to do.}
        waitsFor: {type: array, items: {type: string}, description: 'The rules of the soaks, metrics and freezes that hold it back.'}
        notBefore: {type: string, format: date-time, description: From when it can pass without a lift.}
        successor: {type: string, description: The digest of the set that has replaced it.}
        way:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [step, text]
            properties:
              step: {type: string, enum: [checked, approved, rejected, released, applied, ready, superseded, rolled-back, revoked]}
              text: {type: string, description: 'The step in words, such as `approved 1 of 2`.'}
              time: {type: string, format: date-time}
              by: {type: string}
        approvals:
          type: object
          description: For a released change, the approvals that its record counted. Otherwise the approvals that count now.
          additionalProperties: false
          required: [state, roles]
          properties:
            state: {type: string, enum: [unneeded, waiting, approved, rejected]}
            roles:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [role, count, given, able]
                properties:
                  role: {type: string}
                  count: {type: integer}
                  lifts: {type: array, items: {enum: [freezes, promotion]}, description: Set if the role is needed only to lift these.}
                  given:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, how]
                      properties:
                        person: {type: string}
                        how: {type: string, enum: [key, login, forge]}
                        time: {type: string, format: date-time}
                  able: {type: array, items: {type: string}, description: The people who can still approve in this role.}
        objects: {type: integer}
        images: {type: array, items: {type: string}}
        page: {type: string, description: The path of the change's page in the web UI.}
