/*
 * config_seeds.c - files as people write them.
 */
#include "seeds.h"

void write_seeds(void)
{
    static const char *const texts[] = {
        "id = 7\ndata = /srv/a # fast\ninitial-cluster = 7=seven:7000, 8=[2001:db8::8]:7000\n",
        "[holdfastd]\nid: 7\ndata: \"/srv/a#b\"\ncluster-id: 0123456789abcdef\n"
        "peer-address: 0.0.0.0:7000\nadvertise-peer: seven:7000\nhost-names: stock.example, db1\n",
        "; a comment\nexport HOLDFAST_DATA='/srv/a'\ndisk_reserve=64 MiB\nlog-level=debug\n"
        "election-timeout-ms=1s\nheartbeat-ms=200\nsnapshot-rate=0\n",
        "id=7\ndata=/srv/a\nrestore=/srv/backup\npeer-address=10.0.0.7:7000\n",
        "data=/srv/a\nforce-new-cluster=/srv/b\nconfirm-data-loss=0123456789abcdef\n",
        "id=7\ndata=/srv/${RACK\n",
        "check-backup=/srv/backup\n",
        "id=7\ndata=/srv/a\nsnapshot-log-entries=1000\nsnapshot-log-bytes=1GiB\n"
        "held-log-bytes=2GiB\nlog-segment-bytes=64MiB\nclient-address=[::]:7070\n"
        "advertise-client=seven:7070\n",
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        write_seed(bytes_of_string(texts[i]));
    }
}
