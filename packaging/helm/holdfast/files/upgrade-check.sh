# Usage: bash upgrade-check.sh RELEASE PROTECTORS
# A StatefulSet replaces its pods from the highest ordinal down, and does not look at the lower ones first. So an upgrade that
# begins while a pod is down could stop a second one.
release=$1 protectors=$2 status=0

ready() {
    timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/7770" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3' "$1" \
        2>/dev/null | grep -q ' 200 '
}

refuse() {
    echo "$1. Fix that first, or skip this check with the value upgradeCheck.enabled=false"
    status=1
}

unready=()
for ((i = 0; i < protectors; i++)); do
    ready "$release-protector-$i" || unready+=("$release-protector-$i")
done
# Argo CD runs this hook before the first installation too.
if ((${#unready[@]} == protectors)); then
    echo "No protector is ready, so there is no quorum to lose"
    exit 0
fi
for pod in "${unready[@]}"; do
    refuse "$pod is not ready, and restarting another could cost the quorum"
done
if ready "$release-instance-1" && ! ready "$release-instance-0"; then
    refuse "$release-instance-0 is not ready, and the upgrade would restart the only working instance first"
fi
exit $status
