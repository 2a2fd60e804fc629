/* When one key may sign after an absence (invariant S3, shared/validator/doppelganger.hpp). Time passes in half epochs.
 *
 * The instance may be switched off, or run without watching (no beacon node, no quorum, or frozen), at any time and for any time.
 * While it watches, it may be on duty or not; a key that is never on duty has no record. During an outage of more than LIMIT
 * epochs, the operator may give the key to another client. That client shares every later outage, as after a power cut or on one
 * beacon node. Once an outage has ended, it may stay silent for the rest of that epoch and DELAY more. */
#define LIMIT 4 /* 32 in the product */
#define SILENT 2
#define END 15
#ifndef DELAY
#define DELAY 1
#endif
#define OFF 0
#define BLIND 1
#define WATCHING 2
#define MAX(a, b) ((a) > (b) -> (a) : (b))

byte epoch = 2;
bit late;
byte mode = WATCHING;
/* Durable: the key's last record at the protectors, and its last clearance without one. 0: none. */
byte record, stored;
/* In memory. `last`: the last epoch in which nobody else had the key. */
bit cleared = 1, halted;
byte last = 2, since, outage_end;
/* The other client, and the last epoch in which it attested. */
bit moved, seen;
byte starts_after, attested;
/* The judge's view: the last epoch in which the key could sign, and the epoch in which the last outage ended. */
byte usable = 2, returned;

inline clear() {
    cleared = 1;
    last = epoch;
#ifndef NO_STORE
    stored = epoch;
#endif
}

#ifdef NO_EXPIRY
#define QUICK (last != 0)
#else
#define QUICK (last != 0 && last + LIMIT >= epoch)
#endif
#ifdef NO_OUTAGE_END
#define WAIT_BEGIN since
#else
#define WAIT_BEGIN MAX(since, outage_end)
#endif
#ifdef NO_SEARCH
#define SEARCHES (cleared || QUICK || attested > since)
#else
#define SEARCHES true
#endif

active proctype world() {
    byte before;
    d_step { clear() }
    do
    :: atomic {
        epoch < END && !halted;
        before = mode;
        if :: mode = OFF :: mode = BLIND :: mode = WATCHING fi;

        if
        :: mode == OFF -> cleared = 0; last = 0; since = 0; outage_end = 0
        :: mode != OFF && before == OFF -> last = MAX(record, stored); since = epoch
        :: else
        fi;
        if :: mode == BLIND && cleared -> cleared = 0; since = epoch :: else fi;
        if
        :: mode == WATCHING && before != WATCHING ->
            outage_end = epoch; returned = epoch; starts_after = epoch + DELAY
        :: else
        fi;

        /* The other client may also attest while the instance is away. */
        if
        :: mode != WATCHING && usable + LIMIT < epoch -> moved = 1
        :: mode != WATCHING && moved -> attested = epoch
        :: mode == WATCHING && moved && late && epoch > starts_after -> attested = epoch
        :: !(mode == WATCHING && moved && late && epoch > starts_after)
        fi;

        if
        :: mode == WATCHING ->
            seen = (attested != 0 && attested + 1 >= epoch);
            if
            :: seen && SEARCHES -> halted = 1; cleared = 0
            :: else ->
                if
                :: cleared || QUICK || (late && epoch >= WAIT_BEGIN + SILENT) -> clear()
                :: else
                fi
            fi;
            /* A key that has moved never signs here. */
            assert(!(cleared && moved));
            /* What the recent blocks show is never missed. */
            assert(!seen || halted);
            /* A shorter outage adds no wait, also without a record, and a longer one only the full wait. */
            assert(moved || cleared || (usable + LIMIT < epoch && !(late && epoch >= returned + SILENT)));
            if :: cleared -> usable = epoch; if :: record = epoch; stored = 0 :: skip fi :: else fi
        :: else
        fi;
        before = 0; seen = 0;
        if :: late -> epoch++ :: else fi;
        late = !late
    }
    od
}
