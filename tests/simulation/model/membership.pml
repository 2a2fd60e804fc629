// Spin model of membership changes (shared/protection/membership_change.hpp) for one validator and one target. One client proposes A and
// another proposes B. check.py runs the model, and tests/simulation/README.md describes the results.
//
// There are three or four protectors, and the cluster files that small changes lead to. Two independent operators may start any protector
// with any of these files at any time. Protectors query each other one by one, in any order, or never.
//   -DFOUR      3 of 4 protectors, and the two halves of that cluster
//   -DSTARTS=4  number of restarts with another cluster file
//   -DNO_...    disables a rule
#ifndef STARTS
#define STARTS 4
#endif
#define CLUSTERS 5
#define NONE 7

#ifdef FOUR
#define MEMBERS 4
//  0: 3 of 0, 1, 2, 3    1: 2 of 0, 1    2: 2 of 2, 3
#define mask(c) ((c) == 0 -> 15 : ((c) == 1 -> 3 : 12))
#define quorum(c) ((c) == 0 -> 3 : 2)
#else
#define MEMBERS 3
//  0: 2 of 0, 1, 2    1: 2 of 0, 1    2: 2 of 1, 2    3: 1 of 0    4: 1 of 2
#define mask(c) ((c) == 0 -> 7 : ((c) == 1 -> 3 : ((c) == 2 -> 6 : ((c) == 3 -> 1 : 4))))
#define quorum(c) ((c) <= 2 -> 2 : 1)
#endif

#define bit_of(p) (1 << (p))
#define on_list(list, p) (((list) >> (p)) & 1)
#define size(list) (((list) & 1) + (((list) >> 1) & 1) + (((list) >> 2) & 1) + (((list) >> 3) & 1))
#ifdef NO_OVERLAP
#define neighbours(a, b) 1
#else
#define neighbours(a, b) (quorum(a) + quorum(b) > size(mask(a) | mask(b)))
#endif

#define ALONE 0
#define AGREEING 1
#define BOTH 2
#define LEAVING 3

#define A 1
#define B 2

typedef Member {
    byte cluster; // from its cluster file
    byte before;
    byte stage;
    bit in_force;
    byte told;
    byte record // NONE, A, B
};
Member member[MEMBERS];
byte yes_a[CLUSTERS];
byte yes_b[CLUSTERS];
byte starts;
bit quorum_a;
bit quorum_b;

// Scratch: zero between steps.
byte p, r, c, agreed;

#define in_before(q) (member[q].stage == AGREEING || member[q].stage == BOTH)
#define votes_in(q, k) ((member[q].cluster == (k) && member[q].stage != AGREEING) || \
                        (member[q].cluster != (k) && member[q].before == (k) && in_before(q)))
#define belongs_to(q, k) (member[q].cluster == (k) || (member[q].before == (k) && in_before(q)))

#define voter(q, k) (on_list(mask(k), q) && votes_in(q, k))
#ifdef FOUR
#define voters(k) (voter(0, k) + voter(1, k) + voter(2, k) + voter(3, k))
#else
#define voters(k) (voter(0, k) + voter(1, k) + voter(2, k))
#endif

#ifdef NO_QUORUM_AGREES
#define AGREEING_NEEDS(k) (size(mask(k)) - quorum(k) + 1)
#else
#define AGREEING_NEEDS(k) quorum(k)
#endif

inline pick(who) {
    if
    :: who = 0 :: who = 1 :: who = 2
#ifdef FOUR
    :: who = 3
#endif
    fi
}
inline pick_cluster() {
    if
    :: c = 0 :: c = 1 :: c = 2
#ifndef FOUR
    :: c = 3 :: c = 4
#endif
    fi
}

inline leave(who) {
    if
    :: member[who].stage == BOTH && member[who].in_force -> member[who].stage = LEAVING; member[who].told = 0
    :: else
    fi
}

// Advances as far as possible without a further response from a peer.
inline advance(who) {
    if
    :: member[who].stage == AGREEING && size(member[who].told | bit_of(who)) >= AGREEING_NEEDS(member[who].before) ->
        member[who].stage = BOTH; member[who].told = 0;
        member[who].in_force = (quorum(member[who].cluster) == 1)
    :: member[who].stage == LEAVING &&
       size(member[who].told | bit_of(who)) >= size(mask(member[who].before)) - quorum(member[who].before) + 1 ->
        member[who].stage = ALONE; member[who].told = 0; member[who].before = NONE
    :: else
    fi
}

inline take_records(who, from) {
#ifndef NO_TAKES_RECORDS
    if
    :: member[who].record == 0 -> member[who].record = member[from].record
    :: member[who].record != 0 && member[from].record != 0 && member[who].record != member[from].record ->
        member[who].record = 3 // equal to neither
    :: else
    fi
#else
    true
#endif
}

// Sets `agreed` if r is still in the cluster `old` or has also moved to `wanted`.
inline agree(old, wanted) {
    agreed = 0;
    if
    :: member[r].cluster == wanted -> agreed = (member[r].before == old || member[r].stage != AGREEING)
#ifdef NO_ONE_SUCCESSOR
    :: member[r].cluster != wanted && member[r].cluster != old -> agreed = 1
#endif
    :: member[r].cluster != wanted && member[r].cluster == old && member[r].in_force ->
        agreed = 1;
#ifndef NO_LEAVES_BEFORE
        leave(r); advance(r)
#endif
    :: else
    fi
}

active proctype world() {
    atomic {
        do
        :: p < MEMBERS ->
            member[p].before = NONE; member[p].in_force = 1; p++
        :: else -> p = 0; break
        od
    };
    do
    // A client requests approval from a protector in one of its clusters.
    :: atomic {
        pick(p); pick_cluster();
        if
        :: votes_in(p, c) && on_list(mask(c), p) && member[p].record != B && member[p].record != 3 && !on_list(yes_a[c], p) ->
            member[p].record = A; yes_a[c] = yes_a[c] | bit_of(p);
            if :: size(yes_a[c]) >= quorum(c) -> quorum_a = 1 :: else fi
        :: votes_in(p, c) && on_list(mask(c), p) && member[p].record != A && member[p].record != 3 && !on_list(yes_b[c], p) ->
            member[p].record = B; yes_b[c] = yes_b[c] | bit_of(p);
            if :: size(yes_b[c]) >= quorum(c) -> quorum_b = 1 :: else fi
        :: else
        fi;
        assert(!(quorum_a && quorum_b));
        p = 0; c = 0 }

    // An operator starts a protector with another cluster file.
    :: atomic {
        pick(p); pick_cluster();
        if
        :: c == member[p].cluster || !on_list(mask(c), p)
        :: starts < STARTS && c != member[p].cluster && on_list(mask(c), p) ->
            if
#ifndef NO_WAITS_FOR_QUORUM
            :: in_before(p) && c == member[p].before -> // reverts the change
                member[p].cluster = c; member[p].before = NONE;
                member[p].stage = ALONE; member[p].in_force = 1; member[p].told = 0; starts++
            :: member[p].in_force &&
#else
            ::
#endif
               neighbours(member[p].cluster, c) ->
                member[p].before = member[p].cluster; member[p].cluster = c;
                member[p].stage = AGREEING; member[p].in_force = 0; member[p].told = 0; starts++;
                advance(p)
            :: else
            fi
        fi;
        p = 0; c = 0 }

    // A protector queries another protector of the previous cluster.
    :: atomic {
        pick(p); pick(r);
        if
        :: p != r && member[p].stage == AGREEING && on_list(mask(member[p].before), r) && !on_list(member[p].told, r) &&
           (belongs_to(r, member[p].before) || votes_in(r, member[p].cluster)) ->
            agree(member[p].before, member[p].cluster);
            if
            :: agreed -> take_records(p, r); member[p].told = member[p].told | bit_of(r); advance(p)
            :: else
            fi
        :: p != r && member[p].stage == LEAVING && on_list(mask(member[p].before), r) && !on_list(member[p].told, r) &&
           votes_in(r, member[p].cluster) && !belongs_to(r, member[p].before) ->
            take_records(p, r); member[p].told = member[p].told | bit_of(r); advance(p)
        :: else
        fi;
        p = 0; r = 0; agreed = 0 }

    // A protector has received responses from a quorum of the new cluster.
    :: atomic {
        pick(p);
        if
        :: !member[p].in_force && member[p].stage != AGREEING && voters(member[p].cluster) >= quorum(member[p].cluster) ->
            member[p].in_force = 1
        :: else
        fi;
        p = 0 }

    // No validator client uses the previous cluster any more.
    :: atomic { pick(p); leave(p); advance(p); p = 0 }
    od
}
