openapi: 3.0.3
info:
  title: Holdfast protector
  version: "1"
  description: |
    A protector stores each validator's latest attestation and block, and approves or refuses new ones. A validator client may
    sign a message that Q of N protectors have approved. protector-api.md has the rules, and protector/README.md in the
    source tree has the application/octet-stream
    layouts.

    The transport is mutual TLS, or plain HTTP on loopback, where every role is granted. `x-roles` lists the roles that may
    call an operation. The role is the first part of the client certificate's common name: `instance/NAME`, `member/NAME` (a
    protector) or `operator/NAME`. If query parameters select among several operations, `x-roles` has one list per parameter,
    and `none` for the request without one. `x-any-time` marks operations that are also served while the protector is starting
    or stale. While `--rejoin` waits for peers, every request gets 503.

    Numbers are unsigned 64-bit decimal strings, and bytes are `0x`-prefixed hexadecimal. Unknown request fields are rejected.
    Clients must ignore unknown response fields.
servers:
  - url: https://{member}
    variables:
      member:
        default: 10.0.0.1:7701
paths:
  /v1/attestations:
    post:
      operationId: decideAttestations
      summary: Approve attestations
      description: >-
        For instances. Takes one attestation for all keys (`data`, `domain`, `pubkeys`), whose signing root the protector
        computes, or one per key (`messages`). Verdicts are in request order and are sent after the records are on disk. A
        request with a lower generation gets 200 with every key refused.
      x-roles: [instance]
      parameters:
        - $ref: '#/components/parameters/KeysAge'
        - name: live_slot
          in: query
          description: The slot of another proposer's block on the attested, live chain. Waives the source of an earlier restart bound.
          schema:
            $ref: '#/components/schemas/Number'
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AttestationRequest'
          application/octet-stream:
            schema:
              $ref: '#/components/schemas/Octets'
      responses:
        '200':
          description: One verdict per key, in the request's encoding
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AttestationAnswer'
            application/octet-stream:
              schema:
                $ref: '#/components/schemas/Octets'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/attestations/preview:
    post:
      operationId: previewAttestations
      summary: Preview the next attestations
      description: >-
        For instances. Takes `data`, and returns the verdict on each key's next unsigned attestation with its checkpoints.
        It records nothing and ignores generations and disputes, so the response never permits a signature.
      x-roles: [instance]
      parameters:
        - $ref: '#/components/parameters/KeysAge'
        - name: live_slot
          in: query
          description: The slot of another proposer's block on the attested, live chain. Waives the source of an earlier restart bound.
          schema:
            $ref: '#/components/schemas/Number'
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AttestationRequest'
          application/octet-stream:
            schema:
              $ref: '#/components/schemas/Octets'
      responses:
        '200':
          description: One verdict per key, in the request's encoding
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AttestationAnswer'
            application/octet-stream:
              schema:
                $ref: '#/components/schemas/Octets'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/blocks:
    post:
      operationId: decideBlocks
      summary: Approve blocks
      description: For instances.
      x-roles: [instance]
      parameters:
        - $ref: '#/components/parameters/KeysAge'
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BlockRequest'
          application/octet-stream:
            schema:
              $ref: '#/components/schemas/Octets'
      responses:
        '200':
          description: One verdict per key, in the request's encoding
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BlockAnswer'
            application/octet-stream:
              schema:
                $ref: '#/components/schemas/Octets'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/generations:
    post:
      operationId: acquireGeneration
      summary: Acquire a generation
      description: >-
        For instances. Grants `generation` to `instance` if it is higher than the current one, or is a retry by the same
        holder. Never granted in shared mode.
      x-roles: [instance]
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GenerationRequest'
      responses:
        '200':
          description: Whether it was granted, and the resulting generation
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/GenerationAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/heartbeats:
    post:
      operationId: beat
      summary: Send a heartbeat
      description: For instances. Heartbeats are kept in memory only. protector/README.md, "Tags", describes a shorter form.
      x-roles: [instance]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Seen'
        - name: holdfast-seen-others
          in: header
          description: The positions at which the caller has just seen the other protectors, as `p2:1.980,p3:2.1041`.
          schema:
            type: string
        - name: head
          in: query
          description: >-
            The newest block that a threshold of the caller's beacon nodes have verified, as `SLOT-0xROOT`, followed by `-own` if
            the caller proposed it. Absent if too few nodes respond. A malformed value counts as absent.
          schema:
            type: string
        - name: hold
          in: query
          description: >-
            During the caller's hold in a chain split, `SINCE_SLOT-LOST_PERCENT-COMMON_SLOT`; after `holdfast accept-branch`,
            `accepted-COMMAND_SLOT-COMMON_SLOT`. Both are without the last part if that is
            unknown. A hold may end in `-COMMAND_SLOT`. It is `unknown` until the caller has read its copies.
            Relayed as at most 400 printable ASCII characters.
          schema:
            type: string
        - name: nodes
          in: query
          description: Only with `hold`, or while the other instance holds. The caller's beacon nodes and their clients, relayed like `hold`.
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HeartbeatRequest'
      responses:
        '200':
          description: The last heartbeat of each instance, newest first
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HeartbeatAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
    get:
      operationId: getHeartbeats
      summary: List heartbeats
      description: For instances.
      x-roles: [instance]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      responses:
        '200':
          description: The last heartbeat of each instance, newest first
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HeartbeatAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
  /v1/instances:
    get:
      operationId: getInstances
      summary: List the instances
      description: The heartbeats, for `holdfast protection wait`.
      x-roles: [instance, member, operator]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      responses:
        '200':
          description: The last heartbeat of each instance, newest first
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HeartbeatAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
  /v1/sealed-messages:
    post:
      operationId: exchangeSealedMessages
      summary: Leave a message for the other instance, and fetch its message
      description: >-
        The protector keeps one message per sender, for the four latest senders, and cannot read them. With TLS, `from` must be
        the name in the certificate. Messages affect no approval.
      x-roles: [instance]
      x-any-time: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SealedExchange'
      responses:
        '200':
          description: The stored messages. The caller's own is listed only once it is on disk.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SealedList'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
  /v1/shutdowns:
    post:
      operationId: announceShutdown
      summary: Announce a clean shutdown
      description: Sent on a stop signal, and kept until the program works again. With TLS, the certificate's name replaces `program`.
      x-roles: [instance, member]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ShutdownRequest'
      responses:
        '200':
          description: The last notice of each program
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShutdownList'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
    get:
      operationId: getShutdowns
      summary: List clean shutdowns
      description: Notices are kept in memory. They affect notifications, but no approval or failover.
      x-roles: [instance, member]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      responses:
        '200':
          description: The last notice of each program
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShutdownList'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
  /v1/halts:
    post:
      operationId: haltValidators
      summary: Halt validators
      description: >-
        For instances and operators. These validators are refused, even for a repeat, until an operator lifts the halt.
      x-roles: [instance, operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
        - name: id
          in: query
          description: A new number, the same for all protectors. Without it, the protector chooses one.
          schema:
            $ref: '#/components/schemas/Number'
        - name: reason
          in: query
          description: '`manual`, `moved` or `replaced`; by default `unspecified`'
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/KeysRequest'
      responses:
        '200':
          description: The change is on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
    delete:
      operationId: liftHalts
      summary: Lift halts
      description: For operators.
      x-roles: [operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
        - name: ids
          in: query
          description: Lifts only these halts, given as numbers separated by commas
          schema:
            type: string
        - name: whole
          in: query
          description: If `true`, the halts in `ids` end for all their keys
          schema:
            type: string
        - name: proof
          in: query
          description: The operator's signature, which is passed on to instances. Without one, they need the lift at two protectors.
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/KeysRequest'
      responses:
        '200':
          description: The change is on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/halts/exchange:
    post:
      operationId: exchangeHalts
      summary: Merge halt records and return all
      description: Instances call this once a slot, and send records only if the digests differ.
      x-roles: [instance, operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HaltExchangeRequest'
      responses:
        '200':
          description: The merged records are on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HaltExchangeAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/disputes:
    post:
      operationId: exchangeDisputes
      summary: Merge checkpoint disputes and return all
      description: While a dispute is open, attestations for its epoch and later ones are refused.
      x-roles: [instance, operator]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/DisputesRequest'
      responses:
        '200':
          description: The merged disputes are on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DisputesAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/split-states:
    post:
      operationId: exchangeSplitState
      summary: Read or replace the caller's state for chain splits
      description: The protector keeps one opaque text for each of the eight latest instances. It affects no approval.
      x-roles: [instance]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SplitStateRequest'
      responses:
        '200':
          description: The state, which is empty if there is none. A new one is on disk.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SplitStateAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/validators:
    post:
      operationId: enrolValidators
      summary: Enroll validators
      description: For operators. Makes validators known to a cluster that refuses unknown ones.
      x-roles: [operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/KeysRequest'
      responses:
        '200':
          description: The change is on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/records:
    get:
      operationId: getRecords
      summary: Read records
      description: >-
        `target_epoch` returns the attestations of that epoch, for adoption. `pubkey` returns one validator's record. `halted`
        returns the halted validators. Without a parameter, it returns all records to a rejoining protector, as octet-stream
        only.
      x-roles:
        target_epoch: [instance, member]
        pubkey: [instance, member, operator]
        halted: [instance, member, operator]
        none: [member]
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
        - name: target_epoch
          in: query
          schema:
            $ref: '#/components/schemas/Number'
        - name: earlier
          in: query
          description: With `target_epoch`. If `true`, adds the keys whose latest attestation has an earlier target.
          schema:
            type: string
        - name: from_slot
          in: query
          description: With `target_epoch`. Omits attestations of earlier slots and imported records.
          schema:
            $ref: '#/components/schemas/Number'
        - name: pubkey
          in: query
          schema:
            $ref: '#/components/schemas/PublicKey'
        - name: halted
          in: query
          schema:
            type: string
            enum: ['true']
        - name: kinds
          in: query
          description: With all records. Ignored; protectors send `true`, which 0.5.0 needs to send loss and restart bounds separately.
          schema:
            type: string
        - name: bounds
          in: query
          description: With all records. Ignored; protectors send `true` together with `kinds`.
          schema:
            type: string
        - name: records
          in: query
          description: With `halted`. If `true`, adds the halt records.
          schema:
            type: string
        - name: holdfast-member
          in: header
          description: When requesting all records without TLS, the caller's name. With TLS, the certificate's name is used.
          schema:
            $ref: '#/components/schemas/Name'
        - name: holdfast-next
          in: header
          description: >-
            When requesting all records, the id of the cluster that the caller is changing to. The protector confirms its
            agreement with the same response header.
          schema:
            $ref: '#/components/schemas/Bytes32'
        - name: holdfast-left
          in: header
          description: >-
            When requesting all records, the id of the cluster that the caller has left. Protectors that have also left it
            still respond.
          schema:
            $ref: '#/components/schemas/Bytes32'
      responses:
        '200':
          description: >-
            JSON for `pubkey` and `halted`. JSON or octet-stream for `target_epoch`, depending on `accept`. Otherwise
            octet-stream.
          headers:
            holdfast-next:
              description: As in the request
              schema:
                $ref: '#/components/schemas/Bytes32'
            holdfast-moved:
              description: The protector knows the caller at another address.
              schema:
                type: string
            holdfast-before:
              description: The previous cluster's quorum, mode and protectors, if the caller rejoins during a membership change
              schema:
                type: string
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/RecordsAnswer'
                  - $ref: '#/components/schemas/RecordAnswer'
                  - $ref: '#/components/schemas/HaltsAnswer'
            application/octet-stream:
              schema:
                $ref: '#/components/schemas/Octets'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          description: The validator has no record
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Error'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/interchange:
    get:
      operationId: exportInterchange
      summary: Export slashing-protection data
      description: For operators, and for commands that run beside an instance. An EIP-3076 file, version 5.
      x-roles: [instance, operator]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      responses:
        '200':
          description: At most one block and one attestation per validator
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Interchange'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
    post:
      operationId: importInterchange
      summary: Import slashing-protection data
      description: >-
        For operators, and for instances that import keys. Imports an EIP-3076 version 5 file of up to 256 MiB atomically, and
        never lowers a record. A file of another chain or version gets 409. An instance also gets 409 for a future message, or
        for an unknown validator if the cluster refuses those.
      x-roles: [instance, operator]
      parameters:
        - name: complete
          in: query
          description: For operators only. If `true`, the records are complete, so no bound is set.
          schema:
            type: string
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Interchange'
      responses:
        '200':
          description: The change is on disk
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/resume:
    post:
      operationId: resume
      summary: End the wait after an outage
      description: For operators. States that this protector was not restored and that its clock is right. Keys are ignored.
      x-roles: [operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/KeysRequest'
      responses:
        '200':
          description: The field `changed` is 1 if a wait was shortened
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/complete:
    post:
      operationId: complete
      summary: Declare records complete
      description: For operators. States that no record of these keys is missing, which ends their bounds.
      x-roles: [operator]
      parameters:
        - $ref: '#/components/parameters/Seen'
        - name: all
          in: query
          description: If `true`, also ends the bounds of all other keys and the protector's own.
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/KeysRequest'
      responses:
        '200':
          description: The field `changed` counts the bounds that ended
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeysAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
        '503':
          $ref: '#/components/responses/NotVoting'
  /v1/check:
    post:
      operationId: checkIntegrity
      summary: Check the database's integrity
      description: For operators. Reads the entire database.
      x-roles: [operator]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Cluster'
        - $ref: '#/components/parameters/Seen'
      responses:
        '200':
          description: The result; `whole` is true if the database is intact
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/CheckAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
  /v1/peers:
    post:
      operationId: exchangePositions
      summary: Exchange positions
      description: >-
        For protectors. `instance` is the caller's name. A name that is not a peer in this cluster gets 403. protector/README.md,
        "Tags", describes a shorter form.
      x-roles: [member]
      x-any-time: true
      parameters:
        - $ref: '#/components/parameters/Seen'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PeerRequest'
      responses:
        '200':
          description: This protector's position, and the position at which it has seen the caller
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PeerAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/WrongMethod'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedForm'
  /v1/status:
    get:
      operationId: getStatus
      summary: Get the status
      description: For any role.
      x-roles: [instance, member, operator]
      x-any-time: true
      responses:
        '200':
          description: The protector's identity, state and counters
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/StatusAnswer'
        '405':
          $ref: '#/components/responses/WrongMethod'
  /healthz:
    get:
      operationId: getHealth
      summary: Get the health
      description: For any role.
      x-roles: [instance, member, operator]
      x-any-time: true
      responses:
        '200':
          description: The database is open; `state` shows whether the protector is available
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HealthAnswer'
        '503':
          description: A database file was deleted or replaced; `healthy` is false
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HealthAnswer'
        '405':
          $ref: '#/components/responses/WrongMethod'
  /metrics:
    get:
      operationId: getMetrics
      summary: Get Prometheus metrics
      description: For any role.
      x-roles: [instance, member, operator]
      x-any-time: true
      responses:
        '200':
          description: Metrics with the prefix holdfast_
          content:
            text/plain:
              schema:
                type: string
        '405':
          $ref: '#/components/responses/WrongMethod'
components:
  parameters:
    KeysAge:
      name: keys_age_ms
      in: query
      description: How long ago the client loaded the newest of the keys. Keys that are new to the protector get that time's bound.
      schema:
        $ref: '#/components/schemas/Number'
    Cluster:
      name: holdfast-cluster
      in: header
      required: true
      description: The cluster id. A different one gets 409.
      schema:
        $ref: '#/components/schemas/Bytes32'
    Seen:
      name: holdfast-seen
      in: header
      description: >-
        The highest position at which the caller has seen this protector. A protector with a lower position becomes stale.
      schema:
        $ref: '#/components/schemas/Position'
  responses:
    BadRequest:
      description: The request is malformed
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    Forbidden:
      description: The caller's role is not allowed
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    NoSuchPath:
      description: Returned for any path that is not in this file
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    WrongMethod:
      description: The path does not support this method
      headers:
        allow:
          description: The supported methods, comma-separated
          required: true
          schema:
            type: string
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    Conflict:
      description: The request is for another cluster or another chain
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    TooLarge:
      description: The body exceeds 32 MiB, or 256 MiB for an import
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    UnsupportedForm:
      description: This operation does not support application/octet-stream
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    NotVoting:
      description: The protector is unavailable because it is starting or stale
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
  schemas:
    Number:
      type: string
      pattern: '^[0-9]{1,20}$'
      description: An unsigned 64-bit integer
    Bytes32:
      type: string
      pattern: '^0x[0-9a-fA-F]{64}$'
    PublicKey:
      type: string
      pattern: '^0x[0-9a-fA-F]{96}$'
    Name:
      type: string
      pattern: '^[A-Za-z0-9_.-]{0,48}$'
    Position:
      type: string
      pattern: '^[0-9]{1,20}\.[0-9]{1,20}$'
      description: INCARNATION.SEQUENCE; grows with every commit
    Time:
      type: string
      pattern: '^[0-9]{1,20}$'
      description: Unix seconds
    Octets:
      type: string
      format: binary
      description: See the binary encoding in protector/README.md
    Error:
      type: object
      required: [code, message]
      properties:
        code:
          type: integer
          description: The HTTP status
        message:
          type: string
          minLength: 1
          description: A human-readable explanation
    Checkpoint:
      type: object
      additionalProperties: false
      required: [epoch, root]
      properties:
        epoch:
          $ref: '#/components/schemas/Number'
        root:
          $ref: '#/components/schemas/Bytes32'
    AttestationData:
      type: object
      additionalProperties: false
      required: [slot, index, beacon_block_root, source, target]
      properties:
        slot:
          $ref: '#/components/schemas/Number'
        index:
          $ref: '#/components/schemas/Number'
        beacon_block_root:
          $ref: '#/components/schemas/Bytes32'
        source:
          $ref: '#/components/schemas/Checkpoint'
        target:
          $ref: '#/components/schemas/Checkpoint'
    PublicKeys:
      type: array
      maxItems: 100000
      items:
        $ref: '#/components/schemas/PublicKey'
    AttestationRequest:
      oneOf:
        - $ref: '#/components/schemas/AttestationRequestWithData'
        - $ref: '#/components/schemas/AttestationRequestWithMessages'
    AttestationRequestWithData:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, data, domain, pubkeys]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        data:
          $ref: '#/components/schemas/AttestationData'
        domain:
          $ref: '#/components/schemas/Bytes32'
        pubkeys:
          $ref: '#/components/schemas/PublicKeys'
    AttestationRequestWithMessages:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, messages]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        messages:
          type: array
          maxItems: 100000
          items:
            type: object
            additionalProperties: false
            required: [pubkey, signing_root, source_epoch, target_epoch]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              signing_root:
                $ref: '#/components/schemas/Bytes32'
              source_epoch:
                $ref: '#/components/schemas/Number'
              target_epoch:
                $ref: '#/components/schemas/Number'
    BlockRequest:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, messages]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        messages:
          type: array
          maxItems: 100000
          items:
            type: object
            additionalProperties: false
            required: [pubkey, slot, signing_root]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              slot:
                $ref: '#/components/schemas/Number'
              signing_root:
                $ref: '#/components/schemas/Bytes32'
    GenerationRequest:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
    HeartbeatRequest:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, on_duty, well]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        on_duty:
          type: boolean
        well:
          type: boolean
    KeysRequest:
      type: object
      description: The field `generation` is ignored
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, pubkeys]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        pubkeys:
          $ref: '#/components/schemas/PublicKeys'
    Disputes:
      type: array
      maxItems: 64
      items:
        type: object
        required: [witness, sequence, state, claims]
        properties:
          witness:
            $ref: '#/components/schemas/Name'
          sequence:
            $ref: '#/components/schemas/Number'
          state:
            type: string
            enum: [open, dismissed, resolved]
          claims:
            type: array
            minItems: 2
            maxItems: 16
            items:
              type: object
              additionalProperties: false
              required: [source, target]
              properties:
                source:
                  $ref: '#/components/schemas/Checkpoint'
                target:
                  $ref: '#/components/schemas/Checkpoint'
          agreed:
            $ref: '#/components/schemas/Checkpoint'
    DisputesRequest:
      type: object
      description: The field `generation` is ignored
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, disputes]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        disputes:
          $ref: '#/components/schemas/Disputes'
    SplitStateRequest:
      type: object
      description: The field `generation` is ignored. Without a `state`, the request only reads.
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        state:
          type: string
          maxLength: 4096
    SplitStateAnswer:
      type: object
      required: [node, state]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        state:
          type: string
    DisputesAnswer:
      type: object
      required: [node, disputes]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        disputes:
          $ref: '#/components/schemas/Disputes'
    PeerRequest:
      type: object
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, position]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        position:
          $ref: '#/components/schemas/Position'
    AttestationAnswer:
      type: object
      required: [node, request_id, generation, holder, since, position, verdicts]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        request_id:
          $ref: '#/components/schemas/Number'
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        position:
          $ref: '#/components/schemas/Position'
        verdicts:
          type: array
          items:
            type: object
            required: [pubkey, verdict]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              verdict:
                $ref: '#/components/schemas/VerdictWord'
              reason:
                type: string
                description: The reason for a refusal
              record:
                $ref: '#/components/schemas/Vote'
    BlockAnswer:
      type: object
      required: [node, request_id, generation, holder, since, position, verdicts]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        request_id:
          $ref: '#/components/schemas/Number'
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        position:
          $ref: '#/components/schemas/Position'
        verdicts:
          type: array
          items:
            type: object
            required: [pubkey, verdict]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              verdict:
                $ref: '#/components/schemas/VerdictWord'
              reason:
                type: string
                description: The reason for a refusal
              record:
                $ref: '#/components/schemas/Block'
    VerdictWord:
      type: string
      enum: [approved, repeated, refused, unknown]
      description: Any value other than approved or repeated is a refusal
    Vote:
      type: object
      required: [signing_root, source_epoch, target_epoch]
      properties:
        signing_root:
          $ref: '#/components/schemas/Bytes32'
        source_epoch:
          $ref: '#/components/schemas/Number'
        target_epoch:
          $ref: '#/components/schemas/Number'
    VoteWithData:
      type: object
      required: [signing_root, source_epoch, target_epoch]
      properties:
        signing_root:
          $ref: '#/components/schemas/Bytes32'
        source_epoch:
          $ref: '#/components/schemas/Number'
        target_epoch:
          $ref: '#/components/schemas/Number'
        data:
          $ref: '#/components/schemas/AttestationData'
    Block:
      type: object
      required: [slot, signing_root]
      properties:
        slot:
          $ref: '#/components/schemas/Number'
        signing_root:
          $ref: '#/components/schemas/Bytes32'
    GenerationAnswer:
      type: object
      required: [node, request_id, generation, holder, since, position, promised, highest_target_epoch, highest_block_slot]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        request_id:
          $ref: '#/components/schemas/Number'
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        position:
          $ref: '#/components/schemas/Position'
        promised:
          type: boolean
        highest_target_epoch:
          $ref: '#/components/schemas/Number'
        highest_block_slot:
          $ref: '#/components/schemas/Number'
    HeartbeatAnswer:
      type: object
      required: [node, request_id, generation, holder, since, position, heard]
      properties:
        certificates:
          description: With TLS, the ETag of `/peer-certificates.pem`, without its quotes.
          type: string
        node:
          $ref: '#/components/schemas/Name'
        request_id:
          $ref: '#/components/schemas/Number'
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        position:
          $ref: '#/components/schemas/Position'
        heard:
          type: array
          maxItems: 64
          items:
            type: object
            required: [instance, generation, on_duty, well, age_ms]
            properties:
              instance:
                $ref: '#/components/schemas/Name'
              generation:
                $ref: '#/components/schemas/Number'
              on_duty:
                type: boolean
              well:
                type: boolean
              age_ms:
                $ref: '#/components/schemas/Number'
              closed:
                type: boolean
              twins:
                type: boolean
              head:
                description: The heartbeat's parameter of this name, if it had one.
                type: string
              hold:
                description: The heartbeat's parameter of this name, if it had one.
                type: string
              nodes:
                description: The heartbeat's parameter of this name, if it had one.
                type: string
    KeysAnswer:
      type: object
      required: [node, changed]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        changed:
          $ref: '#/components/schemas/Number'
    HaltKeys:
      type: array
      items:
        $ref: '#/components/schemas/PublicKey'
    HaltRecords:
      type: array
      items:
        type: object
        required: [id, reason, time_ms, pubkeys]
        properties:
          id:
            $ref: '#/components/schemas/Number'
          reason:
            type: string
          time_ms:
            $ref: '#/components/schemas/Number'
          evidence:
            type: string
          installation:
            type: boolean
          pubkeys:
            $ref: '#/components/schemas/HaltKeys'
          lifts:
            type: array
            items:
              type: object
              required: [time_ms, pubkeys]
              properties:
                time_ms:
                  $ref: '#/components/schemas/Number'
                pubkeys:
                  $ref: '#/components/schemas/HaltKeys'
          ended_ms:
            $ref: '#/components/schemas/Number'
    HaltExchangeRequest:
      type: object
      description: The field `generation` is ignored
      additionalProperties: false
      required: [cluster, instance, generation, genesis_validators_root, digest, records]
      properties:
        cluster:
          $ref: '#/components/schemas/Bytes32'
        instance:
          $ref: '#/components/schemas/Name'
        generation:
          $ref: '#/components/schemas/Number'
        request_id:
          $ref: '#/components/schemas/Number'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        digest:
          $ref: '#/components/schemas/Bytes32'
        records:
          $ref: '#/components/schemas/HaltRecords'
    HaltExchangeAnswer:
      type: object
      required: [node, digest, records, flagged]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        digest:
          $ref: '#/components/schemas/Bytes32'
        records:
          $ref: '#/components/schemas/HaltRecords'
        flagged:
          $ref: '#/components/schemas/HaltKeys'
        signed_lifts:
          description: With the records, the last 16 lifts that had a `proof`, each as `ids`, `whole`, `pubkeys` and `proof`
          type: array
          items:
            type: object
    HaltsAnswer:
      type: object
      required: [node, halts]
      properties:
        records:
          $ref: '#/components/schemas/HaltRecords'
        node:
          $ref: '#/components/schemas/Name'
        halts:
          type: array
          items:
            type: object
            required: [pubkey, known]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              known:
                description: The validator was imported, was enrolled or has signed here
                type: boolean
    RecordsAnswer:
      type: object
      required: [node, request_id, generation, holder, since, position, groups]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        request_id:
          $ref: '#/components/schemas/Number'
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        position:
          $ref: '#/components/schemas/Position'
        groups:
          type: array
          items:
            type: object
            required: [signing_root, source_epoch, target_epoch, pubkeys]
            properties:
              signing_root:
                $ref: '#/components/schemas/Bytes32'
              source_epoch:
                $ref: '#/components/schemas/Number'
              target_epoch:
                $ref: '#/components/schemas/Number'
              data:
                $ref: '#/components/schemas/AttestationData'
              pubkeys:
                type: array
                items:
                  $ref: '#/components/schemas/PublicKey'
    RecordAnswer:
      type: object
      required: [node, pubkey, halted, enrolled]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        pubkey:
          $ref: '#/components/schemas/PublicKey'
        attestation:
          $ref: '#/components/schemas/VoteWithData'
        block:
          $ref: '#/components/schemas/Block'
        halted:
          type: boolean
        enrolled:
          type: boolean
        bound_target_epoch:
          $ref: '#/components/schemas/Number'
        bound_slot:
          $ref: '#/components/schemas/Number'
    ShutdownRequest:
      type: object
      required: [program]
      additionalProperties: false
      properties:
        program:
          type: string
          pattern: '^(instance|member)/[A-Za-z0-9._-]{1,48}$'
    SealedMessage:
      type: object
      required: [from, id, pairing_key, to]
      properties:
        from:
          $ref: '#/components/schemas/Name'
        id:
          type: string
        pairing_key:
          type: string
          description: The sender's public pairing key
        to:
          type: string
          description: The recipient's public pairing key
        sealed:
          type: string
          description: At most 8 MiB, and required in a request. A response omits it for the caller's own message and for known ones.
    SealedExchange:
      type: object
      additionalProperties: false
      required: [from]
      properties:
        from:
          $ref: '#/components/schemas/Name'
        known:
          type: array
          maxItems: 64
          description: The ids of messages that the caller already has
          items:
            type: string
        message:
          $ref: '#/components/schemas/SealedMessage'
        withdraw:
          type: boolean
          description: Removes the caller's message
    SealedList:
      type: object
      required: [messages]
      properties:
        messages:
          type: array
          items:
            $ref: '#/components/schemas/SealedMessage'
    ShutdownList:
      type: object
      required: [shutdowns]
      properties:
        shutdowns:
          type: array
          items:
            type: object
            required: [program, age_ms]
            properties:
              program:
                type: string
              age_ms:
                type: integer
    CheckAnswer:
      type: object
      required: [node, whole, detail]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        whole:
          type: boolean
        detail:
          type: string
    PeerAnswer:
      type: object
      required: [node, position, seen_of_you, rejoining]
      properties:
        certificates:
          description: With TLS, the ETag of `/peer-certificates.pem`, without its quotes.
          type: string
        node:
          $ref: '#/components/schemas/Name'
        position:
          $ref: '#/components/schemas/Position'
        seen_of_you:
          $ref: '#/components/schemas/Position'
        rejoining:
          type: boolean
        bound_target_epoch:
          $ref: '#/components/schemas/Number'
        bound_slot:
          $ref: '#/components/schemas/Number'
        loss_bound_target_epoch:
          $ref: '#/components/schemas/Number'
        loss_bound_slot:
          $ref: '#/components/schemas/Number'
        restart_bound_target_epoch:
          $ref: '#/components/schemas/Number'
        restart_bound_slot:
          $ref: '#/components/schemas/Number'
        interrupted:
          description: Too few peers have confirmed its start, so it may have been rolled back with them
          type: boolean
        slot:
          $ref: '#/components/schemas/Number'
        twin:
          description: The address of a second machine that uses the caller's name
          type: string
    HealthAnswer:
      type: object
      required: [healthy, state, detail]
      properties:
        healthy:
          type: boolean
        state:
          $ref: '#/components/schemas/State'
        detail:
          type: string
    State:
      type: string
      enum: [starting, voting, rejoining, stale, stalled]
    StatusAnswer:
      type: object
      required: [node, version, cluster, genesis_validators_root, mode, generation, holder, since, state, detail, slot, position,
                 validators, halted, approved, repeated, refused, highest_target_epoch, highest_block_slot, floor_target_epoch,
                 floor_slot, uptime_seconds]
      properties:
        node:
          $ref: '#/components/schemas/Name'
        version:
          type: string
        cluster:
          $ref: '#/components/schemas/Bytes32'
        genesis_validators_root:
          $ref: '#/components/schemas/Bytes32'
        mode:
          type: string
          enum: [fenced, shared]
        generation:
          $ref: '#/components/schemas/Number'
        holder:
          $ref: '#/components/schemas/Name'
        since:
          $ref: '#/components/schemas/Time'
        state:
          $ref: '#/components/schemas/State'
        detail:
          type: string
        change:
          description: What a membership change is waiting for; absent if there is none
          type: string
        slot:
          $ref: '#/components/schemas/Number'
        position:
          $ref: '#/components/schemas/Position'
        validators:
          $ref: '#/components/schemas/Number'
        halted:
          $ref: '#/components/schemas/Number'
        approved:
          $ref: '#/components/schemas/Number'
        repeated:
          $ref: '#/components/schemas/Number'
        refused:
          $ref: '#/components/schemas/Number'
        highest_target_epoch:
          $ref: '#/components/schemas/Number'
        highest_block_slot:
          $ref: '#/components/schemas/Number'
        floor_target_epoch:
          $ref: '#/components/schemas/Number'
        floor_slot:
          $ref: '#/components/schemas/Number'
        bound_target_epoch:
          $ref: '#/components/schemas/Number'
        bound_slot:
          $ref: '#/components/schemas/Number'
        restart_bound_target_epoch:
          $ref: '#/components/schemas/Number'
        restart_bound_slot:
          $ref: '#/components/schemas/Number'
        lagging_source_epoch:
          $ref: '#/components/schemas/Number'
        refusal:
          description: Why it would refuse a key of the instance on duty, apart from halts and waits
          type: string
        locked_out:
          description: One of its own bounds refuses the source of current attestations
          type: boolean
        uptime_seconds:
          $ref: '#/components/schemas/Number'
        certificate_expires:
          $ref: '#/components/schemas/Time'
        ca_expires:
          $ref: '#/components/schemas/Time'
        twin:
          description: The address of a second machine with this protector's name
          type: string
        certificate_problem:
          description: Why the certificate files on disk cannot be used; the previous ones remain in use
          type: string
    Interchange:
      type: object
      required: [metadata, data]
      properties:
        metadata:
          type: object
          required: [interchange_format_version, genesis_validators_root]
          properties:
            interchange_format_version:
              type: string
              enum: ['5']
            genesis_validators_root:
              $ref: '#/components/schemas/Bytes32'
        data:
          type: array
          items:
            type: object
            required: [pubkey, signed_blocks, signed_attestations]
            properties:
              pubkey:
                $ref: '#/components/schemas/PublicKey'
              signed_blocks:
                type: array
                items:
                  type: object
                  required: [slot]
                  properties:
                    slot:
                      $ref: '#/components/schemas/Number'
                    signing_root:
                      $ref: '#/components/schemas/Bytes32'
              signed_attestations:
                type: array
                items:
                  type: object
                  required: [source_epoch, target_epoch]
                  properties:
                    source_epoch:
                      $ref: '#/components/schemas/Number'
                    target_epoch:
                      $ref: '#/components/schemas/Number'
                    signing_root:
                      $ref: '#/components/schemas/Bytes32'
