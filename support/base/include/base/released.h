/* released.h - the ledger version that imports require, and that messages advise. */
#ifndef BASE_RELEASED_H
#define BASE_RELEASED_H

/* The previous release's newest ledger version. console/ledger_version.js has a copy. */
#define RELEASED_LEDGER_VERSION 7u

#endif
