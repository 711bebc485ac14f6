#!/bin/sh
# Fails if an update would delete a voter, or take the quorum from a cluster that has one. It uses only what every
# release's image has, because an upgrade may also go back to an earlier image. Variables: RELEASE, NODES, LAST_POD
# and WAIT_SECONDS.
set -u

refuse() {
    echo "The upgrade was refused, and nothing has changed: $1. To upgrade anyway, set upgradeCheck=false; to roll back" \
        "anyway, pass --no-hooks." >&2
    exit 1
}

# Prints the lines of $1 that match $2.
matching() {
    printf '%s\n' "$1" | grep -E "$2"
}

# Prints the numeric field $2 of each available node in the status $1. A node is available if it knows a leader, unless
# it is receiving a snapshot, has lost log entries or has a stalled disk.
of_available() {
    matching "$1" '"leader_id":[1-9]' | grep -Ev '"fetching":[{]|"kind":"log-tail"|"disk_stall":"[^"]' |
        sed -n -e 's/"members":.*//' -e "s/.*\"$2\":\([0-9]*\).*/\1/p" | sort -u
}

# Prints the applied indexes in the status $1 that are below the index $2.
applied_below() {
    for index in $(of_available "$1" applied_index); do
        [ "$index" -ge "$2" ] || echo "$index"
    done
}

# Prints a pattern for the status lines of the members that match $1. No node has the id 0.
status_pattern() {
    ids=$(matching "$members" "$1" | sed 's/^{"node_id":\([0-9]*\).*/|\1/' | tr -d '\n')
    echo "^[{][^{]*\"node_id\":(0$ids),"
}

# Prints the part of the status $1 that can reveal an advancing update: the voters and the release's pods. It omits a
# stall of the last pod, which may come and go, and may be the reason for a rollback.
watched() {
    matching "$1" "$watched_pattern" | sed -E "/$last_pod_pattern/"'s/"disk_stall":"[^"]*"/"disk_stall":""/'
}

# Nodes that answer without a leader may be in an election.
for pause in 2 4 0; do
    status=$(holdfast cluster status -o json)
    leader=$(matching "$status" '"state":"LEADER"' | head -n 1)
    if [ -n "$leader" ] || ! matching "$status" '"state":' >/dev/null; then
        break
    fi
    sleep "$pause"
done

# Without a leader, every node's member list counts.
members=$(matching "${leader:-$status}" '"state":' | grep -o '{"node_id":[^}]*}')
for pod in $(matching "$members" '"role":"VOTER"' | sed -n "s/.*\"peer_address\":\"\($RELEASE-[0-9]*\)[.]$NODES:.*/\1/p"); do
    if [ "${pod##*-}" -gt "${LAST_POD##*-}" ]; then
        refuse "this value of replicas would delete pod $pod, which is a voter. Run holdfast cluster remove for it first"
    fi
done

if [ -z "$leader" ]; then
    if matching "$status" '"error":"[^"]*authentication is required' >/dev/null; then
        refuse "the nodes do not accept the token in access.adminTokenSecret, so the quorum cannot be checked"
    fi
    # The headless Service resolves while it has any pod. A node with an empty volume answers with an error.
    if ! matching "$status" '"state":|"error":"[^"]*waiting to join a cluster' >/dev/null && getent hosts "$NODES." >/dev/null; then
        refuse "pods of $RELEASE exist, but no node answers, so the quorum cannot be checked. Check the pods, the network policies and the tls values"
    fi
    echo "No leader was found, so there is no quorum to protect."
    exit 0
fi

available=$(of_available "$status" node_id)
voters=0
up=0
spared=0
down=
for id in $(matching "$members" '"role":"VOTER"' | sed 's/^{"node_id":\([0-9]*\).*/\1/'); do
    voters=$((voters + 1))
    if matching "$available" "^$id\$" >/dev/null; then
        up=$((up + 1))
    elif matching "$members" "\"node_id\":$id,.*\"peer_address\":\"${LAST_POD}[.]" >/dev/null; then
        # The update begins with the last pod, and goes no further until that one is ready.
        spared=1
    else
        down="$down $id"
    fi
done

if [ -n "$down" ] && [ $((up + spared - 1)) -le $((voters / 2)) ]; then
    refuse "restarting a pod would stop the cluster, because these of its $voters voters are down:$down. Repair or replace them first"
fi
if [ "$voters" -lt 3 ] && matching "$members" '"role":"STANDBY"' | grep -q "\"peer_address\":\"$RELEASE-[0-9]"; then
    refuse "restarting a pod would stop the cluster, which has fewer than three voters. Promote its standbys first"
fi

# An earlier update may be between two pods. It stops the next one soon after the previous one has caught up. A pod that
# it has just restarted looks dead until the DNS caches expire, which commonly takes 30 seconds.
watch_seconds=$WAIT_SECONDS
[ "$up" -eq "$voters" ] || watch_seconds=$((3 * WAIT_SECONDS))
advice="so an earlier update may still be advancing. Wait for kubectl rollout status statefulset/$RELEASE, and try again"
committed=$(matching "$leader" '"commit_index":' | sed 's/.*"commit_index":\([0-9]*\).*/\1/')
watched_pattern=$(status_pattern "\"role\":\"VOTER\"|\"peer_address\":\"$RELEASE-[0-9]+[.]$NODES:")
last_pod_pattern=$(status_pattern "\"peer_address\":\"${LAST_POD}[.]$NODES:")
status=$(watched "$status")
available=$(of_available "$status" node_id)
behind=$(applied_below "$status" "$committed")
begun=$(date +%s)
quiet_since=$begun
while :; do
    sleep 0.5
    status=$(watched "$(holdfast cluster status -o json 2>/dev/null)")
    now=$(date +%s)
    if [ "$(of_available "$status" node_id)" != "$available" ]; then
        refuse "a node has just stopped, stalled or rejoined, $advice"
    fi
    was_behind=$behind
    behind=$(applied_below "$status" "$committed")
    if [ "$behind" != "$was_behind" ]; then
        if [ -n "$behind" ] && [ $((now - begun)) -gt "$watch_seconds" ]; then
            refuse "a node is still catching up, $advice"
        fi
        quiet_since=$now
    fi
    [ $((now - quiet_since)) -lt "$watch_seconds" ] || break
done
echo "The update can begin: $up of $voters voters are available."
