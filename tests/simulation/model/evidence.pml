/* Evidence of one slashing, as one instance judges it (shared/validator/safety/evidence.hpp). A message in a block is the same without
 * events.
 *
 * Nodes 0 and 1 are the instance's own. Node 2 is the other instance's, and its responses arrive late or never. With -DSHARED it
 * is node 0 again. With -DREAL the slashing exists: any node may announce it, import its block, or never do so. Otherwise node 0
 * invents it. Any node may stay silent, and the instance may restart at any time. */
#define NONE 0
#define EVENT 1
#define STATE 2
#ifdef SHARED
#define PEER 0
#else
#define PEER 2
#endif
#ifdef REAL
#define KNOWS(n) true
#else
#define KNOWS(n) (n == 0)
#endif
/* Only a node that has the accuser's head denies. That head contains a real slashing once the accuser's state shows it. */
#if defined(REAL) && !defined(NO_RECENT_STATE)
#define CAN_DENY (claim == EVENT)
#else
#define CAN_DENY true
#endif
#if defined(SHARED) && !defined(NO_NODE_IDENTITY)
#define TWO_SHOW ((shows & 2) && (shows & 5))
#else
#define TWO_SHOW (shows & (shows - 1))
#endif
#define PENDING (claim != NONE && denies == 0 && !halted)

byte has[3];
byte claim, shows, denies, age;
bit halted;
/* The other instance's response in transit, and the claim that it answers. */
byte response_to;
bit response_shows;
/* The judge's view: the strongest evidence that the instance has seen, the strongest denied in time, and slots since. */
byte seen, denied, waited;

inline testify(n, showing) {
    if
    :: showing -> shows = shows | (1 << n); denies = denies & ~(1 << n)
    :: !showing && !(shows & (1 << n)) -> denies = denies | (1 << n); denied = claim
    :: else
    fi
}

active proctype world() {
    byte n;
    do
    :: atomic {
        !halted;
        if
        :: select(n : 0 .. 2); if :: KNOWS(n) && has[n] < STATE -> has[n]++ :: else fi
        :: select(n : 0 .. 1);
            if
            :: has[n] != NONE ->
                if :: has[n] > seen -> seen = has[n]; waited = 0 :: else fi;
                if
#if defined(NO_REOPENING)
                :: claim == NONE ->
#elif defined(NO_REPETITION)
                :: has[n] >= claim ->
#else
                :: has[n] > claim ->
#endif
                    age = (PENDING -> age : 0); claim = has[n]; denies = 0
                :: else
                fi;
                testify(n, true)
            :: has[n] != STATE && claim != NONE && CAN_DENY -> testify(n, false)
            :: else
            fi
        :: claim != NONE && (has[PEER] != NONE || CAN_DENY) -> response_to = claim; response_shows = (has[PEER] != NONE)
#ifdef NO_CLAIM_IN_RESPONSE
        :: response_to != NONE -> testify(2, response_shows)
#else
        :: response_to != NONE && response_to == claim -> testify(2, response_shows)
#endif
        :: claim != NONE -> age = (age < 2 -> age + 1 : 2); waited = (waited < 2 -> waited + 1 : 2)
        /* A restart. */
        :: age = 0; waited = 0; response_to = NONE;
#ifdef NO_STORE
            claim = NONE; shows = 0; denies = 0
#endif
        fi;
#ifdef NO_TIMEOUT
        halted = (TWO_SHOW != 0);
#else
        halted = (TWO_SHOW || (PENDING && age == 2));
#endif
#ifdef REAL
        /* A real slashing in a state stops all keys at once, and halts them within two slots. */
        assert(seen != STATE || halted || (PENDING && waited < 2));
#else
        /* A lie that was denied in time never stops all keys again. */
        assert(seen == NONE || denied != seen || !(halted || PENDING));
#endif
        n = 0
    }
    od
}
