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
 * the requests in flight.
 *
 * Every request asks for the waiver, and names its newest block by the epoch. Justification never decreases along a chain, so a
 * node that still has source 0 is stuck at or before the first use of a later source. With RIVAL it follows a live branch instead.
 * With NEW_DATABASES, lost data is replaced by a new database instead of a backup. */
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
bit has_root[N];  /* the record is a known message */
byte justified_at;
byte loss[N];
byte bound[N];    /* of restarts */
byte pending[N];  /* the bound of a start that is not confirmed yet */

#define RESTART(i) MAX(bound[i], pending[i])
#define COUNTS(i) (RESTART(i) > 0 && !(has_root[i] && last_target[i] > RESTART(i)))
#if defined(RIVAL) || defined(ANY_BLOCK_WAIVES)
#define LIVE latest
#else
#define LIVE (source == 0 && justified_at > 0 -> justified_at : latest)
#endif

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

/* Only the request with source 0 is repeated; the others are a different message each time. */
inline request() {
    if :: source > 0 && justified_at == 0 -> justified_at = latest :: else fi;
    for (i : 0 .. N - 1) {
        limit = (COUNTS(i) -> RESTART(i) : 0);
        if
        :: target <= latest && source >= last_source[i] &&
           (target > last_target[i] || (source == 0 && has_root[i])) &&
#ifndef NO_SOURCE_BOUND
           (source + 1 >= limit || LIVE > limit) &&
#endif
#ifdef LOSS_WAIVED
           (source + 1 >= loss[i] || LIVE > loss[i]) &&
#else
           source + 1 >= loss[i] &&
#endif
           target > limit && target > loss[i] ->
            last_source[i] = source; last_target[i] = target; has_root[i] = 1; peers = peers | (1 << i); count++
        :: skip
        fi
    }
    exchange_positions();
    if
    :: count >= Q ->
        for (i : 1 .. LAST) {
            assert(!approved[i] || (i < target && signed_source[i] <= source) || (i > target && signed_source[i] >= source) ||
                   (source == 0 && signed_source[i] == 0))
        }
        approved[target] = 1; signed_source[target] = source
    :: else
    fi
}

inline take_bounds(also_pending) {
    for (i : 0 .. N - 1) {
        if
        :: IN(peers, i) ->
            limit = (also_pending -> RESTART(i) : bound[i]);
            bound[member] = MAX(bound[member], limit); loss[member] = MAX(loss[member], loss[i])
        :: else
        fi
    }
}

inline take_records() {
    for (i : 0 .. N - 1) {
        if
        :: IN(peers, i) ->
            if :: last_target[i] > last_target[member] -> last_target[member] = last_target[i]; has_root[member] = has_root[i] :: else fi;
            last_source[member] = MAX(last_source[member], last_source[i])
        :: else
        fi
    }
#ifndef COPIED_RECORD_ENDS_BOUND
    for (i : 0 .. N - 1) { if :: IN(peers, i) && COUNTS(i) && last_target[member] > RESTART(i) -> has_root[member] = 0 :: else fi }
#endif
}

/* Positions prove nothing by now: a restored protector's own writes may have passed what its peers saw. */
inline confirm_late() {
    choose_peers(false);
    if
    :: count >= N - Q + 1 ->
        bound[member] = 0;
#ifndef NO_LATE_RECORDS
        take_records();
#endif
        take_bounds(false);
        peers = peers | (1 << member);
        exchange_positions()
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
        take_bounds(false)
#endif
    :: else
    fi
}

inline rejoin() {
    choose_peers(true);
    if
    :: count >= N - Q + 1 ->
        bound[member] = 0; pending[member] = 0; rolled_back = rolled_back & ~(1 << member);
        loss[member] = 0;
#ifndef NO_BOUND_IN_REJOIN
        take_bounds(true);
#endif
        take_records();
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
        :: if :: source = 1; target = 2 :: source = 0; target = 3 :: N == 1 -> source = 2; target = 3 fi;
            request()
        :: select(member : 0 .. N - 1);
            if
            :: pending[member] = latest
            :: losses < LOSSES && member <= losses ->  /* by symmetry */
                losses++; rolled_back = rolled_back | (1 << member); has_root[member] = 0;
#ifdef NEW_DATABASES
                loss[member] = latest; pending[member] = 0;
#else
                pending[member] = latest;
#endif
                last_source[member] = 0; last_target[member] = 0; bound[member] = 0; seen[member] = 0
            :: pending[member] > 0 && pending[member] < latest -> bound[member] = MAX(bound[member], pending[member]); pending[member] = 0
            :: pending[member] > 0 -> confirm_start()
            :: pending[member] == 0 && bound[member] > 0 && bound[member] < latest -> confirm_late()
            :: IN(rolled_back, member) && last_target[member] == 0 -> rejoin()
            fi
        fi;
        /* Merges equivalent states. A root matters only above a bound, and the lowest bound is 2. */
        for (i : 0 .. N - 1) { has_root[i] = has_root[i] && last_target[i] == LAST }
        i = 0; member = 0; source = 0; target = 0; peers = 0; count = 0; limit = 0
    }
    od
}
#endif
