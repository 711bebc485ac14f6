"""Files that show units of the SKU X as not for sale. Each also has 7 units of OK. The console's tests use them too."""

import dataclasses
from collections.abc import Sequence


@dataclasses.dataclass(frozen=True)
class File:
    """`options` are named by the stop, and give `available` units of X."""

    content: str
    message: str
    options: Sequence[str]
    available: int


ZERO = ("--zero-unsellable",)
MARKED, EXPIRED, BLOCKED = "as damaged or in inspection", "as expired", "as blocked"
FILES = [
    File("sku,on_hand,damaged\nX,10,4\nOK,7,0\n", MARKED, ("--marks",), 6),
    File("Handle,SKU,Location,Unavailable,On hand\nx,X,Shop,4,10\nok,OK,Shop,0,7\n", MARKED, ("--marks",), 6),
    File("sku,on_hand,expiry_date\nX,10,2020-01-31\nOK,7,2099-01-31\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,MHD\nX,10,15.03.20\nOK,7,\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,Product use by\nX,10,2000-01-31\nOK,7,\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,Date to use by\nX,10,2020-01-31\nOK,7,\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,Best before\nX,10,01/02/2020\nOK,7,01/02/2099\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,batch,expiry\nX,10,,2020-01-31 08:00\nOK,7,,\n", EXPIRED, ZERO, 0),
    File("sku,on_hand,status\nX,10,On hold\nOK,7,active\n", BLOCKED, ZERO, 0),
    File("sku,on_hand,lot,recalled\nOK,7,L1,0\nX,10,L1,1\n", BLOCKED, ZERO, 0),
    File("sku,on_hand,lot,status\nX,10,L1,blocked\nOK,7,L1,\n", BLOCKED, ("--map", "recalled=status"), 0),
    File("source_code,sku,status,quantity\ndefault,X,0,10\ndefault,OK,1,7\n", "as out of stock", ZERO, 0),
    File("sku,attribute_set_code,qty,is_in_stock\nX,Default,10.0000,0\nOK,Default,7,1\n", "as out of stock", ZERO, 0),
    File("ID,SKU,In stock?,Stock\n1,X,0,10\n2,OK,1,7\n", "as out of stock", ZERO, 0),
    File(
        "sku,lot,expires,on_hand\nX,L1,2099-01-31,10\nX,L2,2099-02-27,20\nX,,,30\nOK,,,7\n",
        "looks like a subtotal",
        ("--keep-unassigned",),
        60,
    ),
]
# Each has 10 units of X for sale.
HEALTHY = [
    "sku,on_hand,damaged,inspection\nX,10,0,\n",
    "sku,on_hand,expiry_date\nX,10,2099-01-31\nSOLD,0,2020-01-31\n",
    "sku,on_hand,expiry_date\nX,10,1970-01-01\nA,1,0000-00-00\nB,2,never\nC,4,9999-12-31\nD,8,30\n",
    "sku,on_hand,expiry_date\nX,10,2000-01-01\nA,1,1999-12-31\nB,2,2000-01-01 00:00:00\n",
    "sku,on_hand,Warehouse By\nX,10,2020-01-31\n",
    "sku,on_hand,Price expires,updated_at\nX,10,2020-01-31,2020-01-31\n",
    "sku,on_hand,Sale expires,coupon_expiry,reservation_expires_at\nX,10,2020-01-31,2020-01-31,2020-01-31\n",
    "sku,on_hand,Expiry,Expiry alert date,Last expiry check\nX,10,2099-01-31,2020-01-31,2020-01-31\n",
    "货号,库存数量,有效期起,有效期止,供应商状态\nX,10,2020-01-31,2099-01-31,冻结\n",
    "sku,on_hand,Supplier status,Purchasing status,Reorder status\nX,10,On hold,Blocked,On hold\n",
    "sku,on_hand,featured_expires,Meta: _badge_expiry,Meta: _wc_sync_status\nX,10,2020-01-31,2020-01-31,blocked\n",
    "sku,on_hand,status,note\nX,10,1,blocked\nSOLD,0,blocked,\n",
    "source_code,sku,status,quantity\ndefault,X,1,10\ndefault,SOLD,0,0\n",
    "sku,attribute_set_code,qty,is_in_stock\nX,Default,10,1\nSOLD,Default,0,0\nA,Default,1,\n",
    "ID,SKU,In stock?,Stock\n1,X,backorder,10\n2,SOLD,0,0\n",
    "sku,lot,expires,on_hand\nX,L1,2099-01-31,5\nX,,,5\nOK,,,7\n",
]


@dataclasses.dataclass(frozen=True)
class Feed:
    """The ledger has `stock`. `before` and `after` are commands around the feed's time. Its rows are all reported."""

    stock: str
    content: str
    available: dict[str, int]
    options: Sequence[str] = ()
    before: Sequence[str] = ()
    after: Sequence[str] = ()


# The rows of the SKUs that begin with UP would raise the stock on sale, and are refused. The others are applied.
FEEDS = [
    Feed(
        "sku,on_hand\nLOW,100\nSAME,3\nUP,2\nSOLD,10\nUP-RECEIVED,10\nSHORT,10\nSAFE,10\n",
        "sku,on_hand,damaged,safety_stock\nLOW,3,1,\nSAME,3,1,\nUP,3,1,\nSOLD,8,1,\nUP-RECEIVED,12,1,\nSHORT,9,1,\nSAFE,11,1,5\n",
        {"LOW": 3, "SAME": 3, "UP": 2, "SOLD": 3, "UP-RECEIVED": 15, "SHORT": 0, "SAFE": 6},
        after=("order sell a SOLD=5 SHORT=14 --force", "stock adjust UP-RECEIVED +5 --reason RECEIVE"),
    ),
    Feed(
        "sku,on_hand\nUP-NET,10\nNET,10\n",
        "sku,on_hand,damaged\nUP-NET,8,1\nNET,8,1\n",
        {"UP-NET": 6, "NET": 4},
        ("--net-of", "confirmed"),
        before=("order reserve b UP-NET=4 --confirm",),
        after=("order deduct b", "order reserve c NET=4 --confirm"),
    ),
    Feed(
        "sku,on_hand\nMARKED,10\nUP-MARKED,10\n",
        "sku,on_hand,damaged,status\nMARKED,12,5,blocked\nUP-MARKED,12,1,blocked\n",
        {"MARKED": 7, "UP-MARKED": 10},
        ("--marks",),
    ),
    Feed(
        "sku,lot,expires,on_hand\nOLD,,,10\nUP-LOT,L1,2020-01-31,30\nUP-LOT,L2,2099-01-31,1\n",
        "sku,lot,expires,on_hand,damaged\nOLD,L1,2020-01-31,9,0\nOLD,L2,2099-01-31,3,1\nUP-LOT,L1,2020-01-31,2,0\n"
        "UP-LOT,L2,2099-01-31,5,1\n",
        {"OLD": 3, "UP-LOT": 1},
    ),
]
