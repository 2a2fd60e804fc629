/* The lift of one halt, with a protector that may lie (shared/protection/stops/confirmed_lifts.hpp).
 *
 * N protectors and two instances each store whether the halt was lifted. An operator reaches the protectors one at a time, and may
 * stop halfway. An instance passes its lift on to the protectors that it reaches, and takes one that two of them report, or one
 * with the operator's signature. A protector that has lost its disk takes one that two peers report. With LIAR, the last
 * protector reports a lift whenever it likes, but cannot sign one. */
#ifdef NO_SECOND_PROTECTOR
#define NEEDED 1
#else
#define NEEDED (Q < 2 -> Q : 2)
#endif
#ifdef NO_SECOND_PEER
#define PEERS_NEEDED 1
#else
#define PEERS_NEEDED NEEDED
#endif

bit lifted[N], instance_lifted[2];
byte proofs; /* bit mask of the protectors that have the signature */
byte faults;

/* The judge's view. A lift is complete once the command has reached all protectors, or an instance has taken it. */
bit commanded;
byte reached;

/* Counts the protectors in the bit mask `asked` that report the lift. */
inline count_reports() {
    count = 0;
    for (i : 0 .. N - 1) {
        if
        :: (asked >> i) & 1 -> count = count + lifted[i]
#ifdef LIAR
        :: ((asked >> i) & 1) && i == N - 1 -> count++
#endif
        :: !((asked >> i) & 1)
        fi
    }
}

inline exchange(k) {
    for (i : 0 .. N - 1) { lifted[i] = lifted[i] | (instance_lifted[k] & (asked >> i) & 1) }
    count_reports();
#ifndef NO_PROOF
    if :: asked & proofs -> count = NEEDED :: else fi
#endif
    if :: count >= NEEDED -> instance_lifted[k] = 1 :: else fi
}

active proctype world() {
    byte p, i, asked, count;
    do
    :: atomic {
        if
        :: select(p : 0 .. N - 1); lifted[p] = 1; commanded = 1; reached = reached | (1 << p); proofs = proofs | (1 << p)
        :: select(p : 0 .. 1); select(asked : 1 .. (1 << N) - 1); exchange(p)
        :: faults < FAULTS ->
            faults++; select(p : 0 .. N - 1); asked = ((1 << N) - 1) & ~(1 << p);
            count_reports();
            lifted[p] = (count >= PEERS_NEEDED); proofs = proofs & ~(1 << p);
            if :: reached != (1 << N) - 1 -> reached = reached & ~(1 << p) :: else fi
        /* All links work, and each instance exchanges twice: a complete lift reaches an instance that was down. */
        :: reached == (1 << N) - 1 || instance_lifted[0] || instance_lifted[1] ->
            asked = (1 << N) - 1; exchange(0); exchange(1); exchange(0);
            assert(instance_lifted[0] && instance_lifted[1])
        /* The command has reached a quorum. Then any one protector is off, and an instance that was down returns. */
        :: faults == 0 ->
            for (i : 0 .. N - 1) { count = count + ((reached >> i) & 1) }
            if
            :: count >= Q -> select(p : 0 .. N - 1); asked = ((1 << N) - 1) & ~(1 << p); exchange(1); assert(instance_lifted[1])
            :: else
            fi
        fi;
        /* No instance or correct protector has a lift that no operator has made. */
        count = instance_lifted[0] + instance_lifted[1];
        for (i : 0 .. N - 2) { count = count + lifted[i] }
        assert(commanded || count == 0);
        p = 0; i = 0; asked = 0; count = 0
    }
    od
}
