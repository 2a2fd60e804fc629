/* Recovery procedures that could approve conflicting messages. One validator; `approved` holds the message that got a quorum.
 *
 * REPLACE: a lasting partition splits the protectors in any way. Each side has a client and replaces protectors of the other side,
 * which still run there (shared/protection/replacement.hpp).
 * SNAPSHOT: all protectors are restored from a snapshot at any moment, and refuse targets up to Continuity::floor(). Clients request
 * any target that is not far ahead. An epoch has two slots.
 * RESTORE: the bound of missing history (shared/protection/bound.hpp), with source epochs and several restored protectors. */
#define EPOCHS 3
#define EPOCH(slot) ((slot) / 2)

byte approved[EPOCHS + 2];

inline quorum_for(target, message) {
    assert(approved[target] == 0 || approved[target] == message);
    approved[target] = message
}

#ifdef REPLACE
/* Index: side * N + member. */
bit here[2 * N];
bit rejoining[2 * N];
byte voted[2 * N];

active proctype world() {
    byte i, side, member, count, known;
    atomic { for (i : 0 .. N - 1) { if :: here[i] = 1 :: here[N + i] = 1 fi } }
    do
    :: atomic {
        select(side : 0 .. 1); select(member : 0 .. N - 1);
        count = 0; known = 0;
        if
        :: !here[side * N + member] ->
            for (i : 0 .. N - 1) {
                if :: here[side * N + i] && !rejoining[side * N + i] -> count++; known = known | voted[side * N + i] :: else fi
            }
            if
#ifdef NO_MAJORITY
            :: count >= N - Q + 1 ->
#else
            :: count >= N - Q + 1 && 2 * count > N ->
#endif
                here[side * N + member] = 1; rejoining[side * N + member] = 1; voted[side * N + member] = known
            :: else
            fi
        :: rejoining[side * N + member] -> rejoining[side * N + member] = 0
        :: here[side * N + member] && !rejoining[side * N + member] ->
            voted[side * N + member] = side + 1;
            for (i : 0 .. N - 1) { if :: voted[side * N + i] == side + 1 -> count++ :: else fi }
            if :: count >= Q -> quorum_for(0, side + 1) :: else fi
        fi;
        i = 0; side = 0; member = 0; count = 0; known = 0
    }
    od
}
#endif

#ifdef SNAPSHOT
byte slot = 2;
byte refused_through;
byte last_target[N];
byte last_message[N];

active proctype world() {
    byte i, target, message, count;
    do
    :: slot < 2 * EPOCHS -> slot++
    :: atomic {
        for (i : 0 .. N - 1) { last_target[i] = 0; last_message[i] = 0 }
        refused_through = EPOCH(slot + 1); i = 0
    }
    :: atomic {
        select(target : 1 .. EPOCHS + 1); select(message : 1 .. 2);
        for (i : 0 .. N - 1) {
            if
#ifdef NO_LIMIT_AHEAD
            :: target <= EPOCH(slot) + 1 && target > refused_through &&
#else
            :: target <= EPOCH(slot + 1) && target > refused_through &&
#endif
               (target > last_target[i] || (target == last_target[i] && message == last_message[i])) ->
                last_target[i] = target; last_message[i] = message; count++
            :: skip
            fi
        }
        if :: count >= Q -> quorum_for(target, message) :: else fi;
        i = 0; target = 0; message = 0; count = 0
    }
    od
}
#endif

#ifdef RESTORE
/* Any protectors restart, with their data or with a backup from the beginning, or rejoin. Attestations have sources. A protector
 * that is down is one that no step chooses. Protectors that approve a message see each other's positions, and a restore outlasts
 * the requests in flight. */
#define LAST 3
#ifndef LOSSES
#define LOSSES 2
#endif
#ifdef ONE_CONFIRMS
#define CONFIRMERS 1
#else
#define CONFIRMERS (N - Q + 1)
#endif
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define IN(set, member) (((set) >> (member)) & 1)

byte latest = 2;
byte losses;
byte signed_source[LAST + 1];
byte rolled_back;
byte seen[N];     /* the protectors that this one has seen beyond their backups */
byte last_source[N], last_target[N];
byte bound[N];
byte pending[N];  /* the bound of a start that is not confirmed yet */

inline choose_peers(also_pending) {
    for (i : 0 .. N - 1) {
        if
        :: i != member && (pending[i] == 0 || also_pending) -> peers = peers | (1 << i); count++
        :: skip
        fi
    }
}

inline exchange_positions() {
    for (i : 0 .. N - 1) { if :: IN(peers, i) -> seen[i] = seen[i] | (peers & ~(1 << i)) :: else fi }
}

/* Every request is a different message, so none is a repetition. */
inline request() {
    for (i : 0 .. N - 1) {
        limit = MAX(bound[i], pending[i]);
        if
        :: target <= latest && target > last_target[i] && source >= last_source[i] &&
#ifndef NO_SOURCE_BOUND
           source + 1 >= limit &&
#endif
           target > limit ->
            last_source[i] = source; last_target[i] = target; peers = peers | (1 << i); count++
        :: skip
        fi
    }
    exchange_positions();
    if
    :: count >= Q ->
        for (i : 1 .. LAST) {
            assert(!approved[i] || (i < target && signed_source[i] <= source) || (i > target && signed_source[i] >= source))
        }
        approved[target] = 1; signed_source[target] = source
    :: else
    fi
}

inline confirm_start() {
#ifdef PENDING_CONFIRMS
    choose_peers(true);
#else
    choose_peers(false);
#endif
    /* A peer that has seen more makes it stale, and only a rejoin helps. */
    for (i : 0 .. N - 1) { if :: IN(peers, i) && IN(rolled_back, member) && IN(seen[i], member) -> count = 0 :: else fi }
    if
    :: count >= CONFIRMERS ->
        pending[member] = 0;
#ifndef NO_BOUND_FROM_PEERS
        for (i : 0 .. N - 1) { if :: IN(peers, i) -> bound[member] = MAX(bound[member], bound[i]) :: else fi }
#endif
    :: else
    fi
}

inline rejoin() {
    choose_peers(true);
    if
    :: count >= N - Q + 1 ->
        bound[member] = 0; pending[member] = 0; rolled_back = rolled_back & ~(1 << member);
        for (i : 0 .. N - 1) {
            if
            :: IN(peers, i) ->
#ifndef NO_BOUND_IN_REJOIN
                limit = MAX(bound[i], pending[i]); bound[member] = MAX(bound[member], limit);
#endif
                last_source[member] = MAX(last_source[member], last_source[i]);
                last_target[member] = MAX(last_target[member], last_target[i])
            :: else
            fi
        }
        peers = peers | (1 << member);
        exchange_positions()
    :: else
    fi
}

active proctype world() {
    byte i, member, source, target, peers, count, limit;
    do
    :: atomic {
        if
        :: latest < LAST -> latest++
        :: if :: source = 1; target = 2 :: source = 0; target = 3 :: source = 2; target = 3 fi;
            request()
        :: select(member : 0 .. N - 1);
            if
            :: pending[member] = latest
            :: losses < LOSSES ->
                losses++; rolled_back = rolled_back | (1 << member); pending[member] = latest;
                last_source[member] = 0; last_target[member] = 0; bound[member] = 0; seen[member] = 0
            :: pending[member] > 0 -> bound[member] = MAX(bound[member], pending[member]); pending[member] = 0
            :: pending[member] > 0 -> confirm_start()
            :: IN(rolled_back, member) && last_target[member] == 0 -> rejoin()
            fi
        fi;
        i = 0; member = 0; source = 0; target = 0; peers = 0; count = 0; limit = 0
    }
    od
}
#endif
