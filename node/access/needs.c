/*
 * needs.c - the table. docs/reference/roles.md says the same in words.
 */
#include "needs.h"

#include <stddef.h>
#include <string.h>

#define LEDGER     "/holdfast.v1.Ledger/"
#define CLUSTER    "/holdfast.v1.Cluster/"
#define REFLECTION "ServerReflection/ServerReflectionInfo"

static const struct {
    const char *path;
    enum access_need need;
} needs[] = {
    {LEDGER "GetStock", NEED_READ},
    {LEDGER "BatchGetStock", NEED_READ},
    {LEDGER "SumStock", NEED_READ},
    {LEDGER "CheckStock", NEED_READ},
    {LEDGER "ListStock", NEED_READ},
    {LEDGER "ListWaitingAdjustments", NEED_READ},
    {LEDGER "GetWarehouse", NEED_READ},
    {LEDGER "ListWarehouses", NEED_READ},
    {LEDGER "GetTransfer", NEED_READ},
    {LEDGER "ListTransfers", NEED_READ},
    {LEDGER "GetCount", NEED_READ},
    {LEDGER "ListCounts", NEED_READ},
    {LEDGER "ListCountLines", NEED_READ},
    {LEDGER "GetOrder", NEED_READ},
    {LEDGER "ListOrders", NEED_READ},
    {LEDGER "GetSettings", NEED_READ},
    {LEDGER "Identify", NEED_READ},
    {LEDGER "ListHistory", NEED_READ},
    {LEDGER "SumHistory", NEED_READ},
    {LEDGER "ListPastStock", NEED_READ},
    {LEDGER "Watch", NEED_READ},

    {LEDGER "Reserve", NEED_SELL},
    {LEDGER "Deduct", NEED_SELL},
    {LEDGER "Release", NEED_SELL},
    {LEDGER "DeductNow", NEED_SELL},
    {LEDGER "Cancel", NEED_SELL},
    {LEDGER "Extend", NEED_SELL},
    {LEDGER "ReturnOrder", NEED_SELL},

    {LEDGER "SetStock", NEED_STOCK},
    {LEDGER "AdjustStock", NEED_STOCK},
    {LEDGER "ApproveAdjustment", NEED_STOCK},
    {LEDGER "RejectAdjustment", NEED_STOCK},
    {LEDGER "SetPolicy", NEED_STOCK},
    {LEDGER "RetireSku", NEED_STOCK},
    {LEDGER "PutWarehouse", NEED_STOCK},
    {LEDGER "Transfer", NEED_STOCK},
    {LEDGER "ShipTransfer", NEED_STOCK},
    {LEDGER "ReceiveTransfer", NEED_STOCK},
    {LEDGER "CancelTransfer", NEED_STOCK},
    {LEDGER "OpenCount", NEED_STOCK},
    {LEDGER "SubmitCount", NEED_STOCK},
    {LEDGER "PostCount", NEED_STOCK},
    {LEDGER "CancelCount", NEED_STOCK},

    {LEDGER "Execute", NEED_OF_PARTS},

    {LEDGER "ChangeSettings", NEED_ADMIN},
    {LEDGER "SetUser", NEED_ADMIN},
    {LEDGER "RemoveUser", NEED_ADMIN},
    {LEDGER "AddToken", NEED_ADMIN},
    {LEDGER "RemoveToken", NEED_ADMIN},
    {LEDGER "ListUsers", NEED_ADMIN},
    {CLUSTER "Status", NEED_READ},
    {CLUSTER "Verify", NEED_ADMIN},
    {CLUSTER "AddServer", NEED_ADMIN},
    {CLUSTER "PromoteServer", NEED_ADMIN},
    {CLUSTER "RemoveServer", NEED_ADMIN},
    {CLUSTER "TransferLeadership", NEED_ADMIN},
    {CLUSTER "TakeSnapshot", NEED_ADMIN},
    {CLUSTER "BeginBackup", NEED_ADMIN},
    {CLUSTER "ReadBackup", NEED_ADMIN},
    {CLUSTER "FinishBackup", NEED_ADMIN},
    {CLUSTER "RaiseLedgerVersion", NEED_ADMIN},
    {CLUSTER "GetEnrollment", NEED_READ},
    {CLUSTER "PrepareEnrollment", NEED_ADMIN},
    {CLUSTER "CommitEnrollment", NEED_ADMIN},

    {"/grpc.reflection.v1." REFLECTION, NEED_READ},
    {"/grpc.reflection.v1alpha." REFLECTION, NEED_READ},
};

#define METHODS (sizeof needs / sizeof needs[0])

static size_t find(const char *path)
{
    size_t i = 0;
    while (i < METHODS && strcmp(needs[i].path, path) != 0) {
        i++;
    }
    return i;
}

enum access_need access_need_of(const char *path)
{
    size_t at = find(path);
    return at < METHODS ? needs[at].need : NEED_UNSAID;
}

bool access_is_act(const char *path)
{
    bool is_part =
        strcmp(path, CLUSTER "ReadBackup") == 0; /* one of thousands: BeginBackup was told */
    return access_need_of(path) == NEED_ADMIN && !is_part;
}

const char *access_need_name(enum access_need need)
{
    static const char *const names[NEED_COUNT] = {
        [NEED_UNSAID] = "nothing", [NEED_READ] = "read",   [NEED_SELL] = "sell",
        [NEED_STOCK] = "stock",    [NEED_ADMIN] = "admin", [NEED_OF_PARTS] = "read",
    };
    return names[need];
}
