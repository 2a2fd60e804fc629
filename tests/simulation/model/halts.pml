/* Halts of one key, kept by N protectors and one instance (shared/protection/stops/halt_records.hpp).
 *
 * Halt 1 is raised by the instance, halt 2 by an operator. Each party stores two sets that only grow: the halts that it knows, and
 * those of them that a lift has named. A protector refuses the key while its flag is set. The operator reaches the protectors one
 * at a time and may stop halfway. Up to FAULTS times, a protector rejoins without data, or any set of
 * protectors is restored from one backup. Sets of halts are bit masks. A restart changes nothing, as all of this is on disk. */
#define ACTIVE(p) (known[p] & ~lifted[p])
#define OBEYED (own_known & ~own_lifted)

byte known[N], lifted[N];
bit flag[N];
byte backup_known[N], backup_lifted[N];
byte own_known, own_lifted;
byte faults;

/* The judge's view: halts that the instance has ever known, that a lift has named, and whose lift the instance has seen. */
byte ever_known, ever_named, seen_lifted;
/* Protectors that have stored the operator's halt, as long as none has been restored. */
byte acknowledged;
bit restored;

inline store(p, halts, lifts) {
    known[p] = known[p] | halts;
    lifted[p] = lifted[p] | lifts;
#ifdef NO_OTHER_HALTS
    flag[p] = (lifts == 0 && ACTIVE(p) != 0)
#else
    flag[p] = (ACTIVE(p) != 0 || (flag[p] && unexplained))
#endif
}

active proctype world() {
    byte p, i, halt, count;
    bit unexplained;
    do
    :: atomic {
        if
        :: !(ever_known & 1) -> own_known = own_known | 1; ever_known = ever_known | 1
        :: select(p : 0 .. N - 1);
            unexplained = (flag[p] && ACTIVE(p) == 0);
            if
            /* holdfast protection halt */
            :: !(ever_named & 2) -> store(p, 2, 0); acknowledged = acknowledged | (1 << p)
            /* holdfast protection lift */
            :: select(halt : 1 .. 2);
                if
                :: ACTIVE(p) & halt -> unexplained = 0; store(p, 0, halt); ever_named = ever_named | halt;
#ifdef NO_LIFT_RECORD
                    known[p] = known[p] & ~halt; lifted[p] = lifted[p] & ~halt;
#endif
                    assert(flag[p] == (ACTIVE(p) != 0))
                :: else
                fi
            /* The instance's exchange with one protector. */
            :: halt = lifted[p];
#ifdef NO_LIFT_RECORD
                halt = own_known & ever_named & ~known[p];
#endif
                own_known = own_known | known[p]; own_lifted = own_lifted | lifted[p];
                ever_known = ever_known | own_known; seen_lifted = seen_lifted | halt;
#if defined(NO_RESEND)
                store(p, (own_known & (faults == 0 -> 3 : 0)), own_lifted);
#elif defined(NO_LIFT_RELAY)
                store(p, OBEYED, 0);
#else
                store(p, own_known, own_lifted);
#endif
                assert(flag[p] == (OBEYED != 0))
            /* A rejoin copies from N - Q + 1 peers. */
            :: faults < FAULTS && N > 1 ->
                faults++; known[p] = 0; lifted[p] = 0; flag[p] = 0;
                /* The wait before a rejoin outlasts a command that is still collecting its quorum. */
                for (i : 0 .. N - 1) { count = count + ((acknowledged >> i) & 1) }
                if :: count < Q -> acknowledged = acknowledged & ~(1 << p) :: else fi;
                count = 0;
                select(halt : 0 .. N - 1);
                for (i : 0 .. N - 1) {
                    if
                    :: (halt + i) % N != p && count < N - Q + 1 ->
                        count++;
#ifdef NO_REJOIN_RECORDS
                        flag[p] = flag[p] | flag[(halt + i) % N]
#elif defined(NO_REJOIN_COPY)
                        skip
#else
                        store(p, known[(halt + i) % N], lifted[(halt + i) % N])
#endif
                    :: else
                    fi
                }
            fi
        :: faults < FAULTS -> for (i : 0 .. N - 1) { backup_known[i] = known[i]; backup_lifted[i] = lifted[i] }
        :: faults < FAULTS ->
            faults++; restored = 1;
            for (i : 0 .. N - 1) {
                if
                :: known[i] = backup_known[i]; lifted[i] = backup_lifted[i]; flag[i] = (ACTIVE(i) != 0)
                :: skip
                fi
            }
#ifdef NO_INSTANCE_STORE
        :: faults < FAULTS -> faults++; own_known = 0; own_lifted = 0
#endif
        fi;

        /* The instance drops no halt that no lift has named, and obeys none whose lift it has seen. */
        assert((ever_known & ~ever_named & ~OBEYED) == 0);
        assert((seen_lifted & OBEYED) == 0);
        /* Without any instance, rejoins leave no quorum for a key whose halt a quorum has stored. */
        count = 0; halt = 0;
        for (i : 0 .. N - 1) { count = count + ((acknowledged >> i) & 1); halt = halt + flag[i] }
        assert(restored || (ever_named & 2) || count < Q || halt >= N - Q + 1);
        if :: restored -> acknowledged = 0 :: else fi;
        p = 0; i = 0; halt = 0; count = 0; unexplained = 0
    }
    od
}
