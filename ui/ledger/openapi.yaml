# SPDX-License-Identifier: Apache-2.0
paths:
  /v1/records:
    get:
      operationId: listRecords
      summary: Lists the records of the ledger, the newest first
      description: >-
        The list shows what each record says, without verifying its signature. All filters must match, and an unknown parameter is
        refused. The status is 503 while the server has not read the whole ledger.
      parameters:
        - {name: environment, in: query, description: The name of an environment., schema: {type: string}}
        - {name: kind, in: query, description: The kind of the statement., schema: {enum: [decision, applied, delivery-event, drift, comparison, other]}}
        - {name: phase, in: query, description: Where a decision was made., schema: {enum: [check, admission, audit]}}
        - {name: verdict, in: query, description: '`deny` leaves out `pending`.', schema: {enum: [allow, deny, pending, error]}}
        - {name: id, in: query, description: The id of a decision., schema: {type: string}}
        - {name: rule, in: query, description: 'A rule that failed, warned or was waived.', schema: {type: string}}
        - {name: application, in: query, description: The application., schema: {type: string}}
        - {name: project, in: query, description: 'The repository of the job, or else the application.', schema: {type: string}}
        - {name: group, in: query, description: The group of that project., schema: {type: string}}
        - {name: team, in: query, description: 'The team label, or else the namespace.', schema: {type: string}}
        - {name: requester, in: query, description: The person or account that requested the change., schema: {type: string}}
        - {name: set, in: query, description: The digest of a set of objects., schema: {type: string, pattern: '^(sha256:)?[0-9a-f]{64}$'}}
        - {name: digest, in: query, description: The digest of a statement., schema: {type: string, pattern: '^(sha256:)?[0-9a-f]{64}$'}}
        - {name: from, in: query, description: 'The earliest time: RFC 3339, or a date in UTC.', schema: {type: string}}
        - {name: to, in: query, description: 'The latest time: RFC 3339, or a date in UTC.', schema: {type: string}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: before, in: query, description: The value of `next` from the page before., schema: {type: integer, minimum: 0}}
        - {name: format, in: query, description: The format of the response., schema: {enum: [json, csv]}}
      responses:
        '200':
          description: One page. In CSV, the header `Link` has the address of the next page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecordList'}
            text/csv:
              schema: {type: string}
        '400': {$ref: '#/components/responses/Refused'}
        '401': {$ref: '#/components/responses/Refused'}
        '403': {$ref: '#/components/responses/Refused'}
        '503': {$ref: '#/components/responses/Refused'}
  /v1/records/search:
    get:
      operationId: searchRecords
      summary: Returns the signed records that match, the newest first
      description: >-
        `countersign records` and `countersign explain` use this route. A page may be shorter than `limit`, or empty, and still have `next`.
      parameters:
        - name: terms
          in: query
          description: >-
            Lists of `{"name", "value"}` in JSON. A record must match one term of every list. The names are `id`, `type`, `phase`,
            `verdict`, `environment`, `actor`, `rule`, `artefact` and `set`.
          schema: {type: string}
        - {name: from, in: query, description: 'The earliest time: RFC 3339, or a date in UTC.', schema: {type: string}}
        - {name: to, in: query, description: 'The latest time: RFC 3339, or a date in UTC.', schema: {type: string}}
        - {name: limit, in: query, description: 'The size of a page, of which at most 250 are returned.', schema: {type: integer, minimum: 1, default: 50}}
        - {name: before, in: query, description: The value of `next` from the page before., schema: {type: integer, minimum: 0}}
        - {name: entry, in: query, description: Returns only this entry instead of a search., schema: {type: integer, minimum: 0}}
        - {name: checkpoint, in: query, description: 'What the proofs lead to: `newest`, or the text of a checkpoint. By default the first one that holds the record.', schema: {type: string}}
        - {name: listing, in: query, description: 'With the `entry` of a decision, also returns its list of objects.', schema: {enum: ['true']}}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecordPage'}
        '400': {$ref: '#/components/responses/Refused'}
        '401': {$ref: '#/components/responses/Refused'}
        '403': {$ref: '#/components/responses/Refused'}
        '503': {$ref: '#/components/responses/Refused'}
  /v1/records/{entry}:
    get:
      operationId: getRecord
      summary: Returns one record with its signature and its proof
      description: The response is a Sigstore bundle. Save it to a file, and verify it offline with `countersign verify record`.
      parameters:
        - {name: entry, in: path, required: true, description: The number in the ledger., schema: {type: integer, minimum: 0}}
      responses:
        '200':
          description: A Sigstore bundle.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecordBundle'}
        '400': {$ref: '#/components/responses/Refused'}
        '401': {$ref: '#/components/responses/Refused'}
        '403': {$ref: '#/components/responses/Refused'}
        '404': {$ref: '#/components/responses/Refused'}
        '503': {$ref: '#/components/responses/Refused'}
components:
  schemas:
    RecordList:
      type: object
      additionalProperties: false
      required: [records]
      properties:
        records:
          type: array
          items: {$ref: '#/components/schemas/RecordEntry'}
        next: {type: integer, description: The value of `before` for the next page. Absent on the last page.}
    RecordPage:
      type: object
      additionalProperties: false
      required: [records]
      properties:
        records:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [entry, record]
            properties:
              entry: {type: integer, description: 'The number in the ledger, from 0.'}
              record: {$ref: '#/components/schemas/RecordBundle'}
              listing: {type: string, description: The text of `set.txt`.}
        next: {type: integer, description: The value of `before` for the next page. Absent on the last page.}
    RecordEntry:
      type: object
      additionalProperties: false
      required: [entry, kind, failed, warned, waived, predicateType, digest]
      properties:
        entry: {type: integer, description: 'The number in the ledger, from 0.'}
        time: {type: string, description: RFC 3339.}
        kind: {enum: [decision, applied, delivery-event, drift, comparison, other]}
        id: {type: string}
        phase: {type: string}
        verdict:
          enum: [allow, deny, pending, error]
          description: '`pending` is a denial that only missing approvals caused.'
        basis: {type: string}
        environment: {type: string}
        application: {type: string}
        project: {type: string}
        group: {type: string}
        team: {type: string}
        requester: {type: string}
        set: {type: string, description: SHA-256 (hex) of the set of objects.}
        object: {type: string, description: The id of the first object.}
        objects: {type: integer, description: The number of all objects.}
        failed: {type: array, items: {type: string}, description: The rules that block.}
        warned: {type: array, items: {type: string}}
        waived: {type: array, items: {type: string}, description: The rules that were waived or exempted.}
        predicateType: {type: string}
        digest: {type: string, description: SHA-256 (hex) of the statement.}
    RecordBundle:
      type: object
      additionalProperties: false
      required: [mediaType, verificationMaterial, dsseEnvelope]
      properties:
        mediaType: {type: string}
        verificationMaterial: {type: object, description: 'The id of the key, and the proof of inclusion in the ledger.'}
        dsseEnvelope: {type: object, description: The statement and its signature.}
