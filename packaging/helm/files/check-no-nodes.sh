#!/bin/sh
# Fails if the release has node pods: a restore must neither stop them nor start a second cluster beside them. The
# headless Service resolves while it has any pod, ready or not, so this needs no credentials and no access to the API.
# Variables: RELEASE, NODES, CLUSTER_DOMAIN and WAIT_SECONDS.
set -u

# The final dots keep the search path out of it.
while getent hosts "$NODES." >/dev/null; do
    if [ "$WAIT_SECONDS" -le 0 ]; then
        echo "The restore was refused, and nothing has changed: nodes of $RELEASE are running. If you mean to replace" \
            "this cluster, stop them first: kubectl scale statefulset $RELEASE --replicas=0" >&2
        exit 1
    fi
    WAIT_SECONDS=$((WAIT_SECONDS - 1))
    sleep 1
done
if ! getent hosts "kubernetes.default.svc.$CLUSTER_DOMAIN." >/dev/null; then
    echo "The restore was refused: cannot tell whether nodes are running, because cluster DNS does not answer. Check it" \
        "and the value clusterDomain." >&2
    exit 1
fi
echo "No node of $RELEASE is running."
