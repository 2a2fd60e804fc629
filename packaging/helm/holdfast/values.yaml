# See docs/integrate/container-pairs.md. Required: image, beaconNodes, feeRecipient.

# The image that scripts/release builds, as REPOSITORY:TAG in a registry of yours.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []  # names

beaconNodes: []  # URLs, for each instance that has none of its own
feeRecipient: ""  # in quotes; `none` sets no default, so that a key without its own address is reported
graffiti: ""
builder: false  # MEV-Boost
doppelgangerDetection: true
earningsDays: 400

log:
  level: info
  format: json

# Names of existing Secrets. The chart creates none, so that no key ends up in Helm's release records.
secrets:
  protectors: ""  # cluster.toml, ca.pem, p0.pem, p0.key, ...; default RELEASE-protectors
  instances: ""  # cluster.toml, ca.pem, primary.pem, primary.key, secondary.pem, secondary.key; default RELEASE-instances
  admin: ""  # cluster.toml, ca.pem and one operator's files; if set, RELEASE-admin runs for `kubectl exec`
  keystores: ""  # keystores with NAME.txt or one password.txt; may stay empty with the Keymanager API
  notifications: ""  # notifications.toml, which sets notify, ping-url or both
  pairing: ""  # pairing-secret, with which the instances pair, also after one has lost its volume; otherwise run `holdfast keys pair`

# Keys of secrets.keystores or a remote signer need imported slashing-protection data, or one of these.
history:
  newValidators: false  # they have never signed
  lastSignedEpoch: null  # they have signed nothing after this epoch

keymanager:
  enabled: true
  expose: false  # false: only through `kubectl port-forward`. true: on the instances' Services, in plain HTTP

# Keeps the protectors apart, and the instances. `required: false` lets a small cluster put several on one node.
antiAffinity:
  required: true
  topologyKey: kubernetes.io/hostname

podLabels: {}  # of all pods

# A hook refuses an upgrade that could cost the quorum. Turn it off for an upgrade that repairs a pod.
upgradeCheck:
  enabled: true

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

# Admits only the release's own pods, and these lists of NetworkPolicy peers.
networkPolicy:
  enabled: false
  statusFrom: []  # port 7770, for Prometheus
  keymanagerFrom: []  # port 7500

securityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

instances:
  # Differences from the primary that the secondary does not report. Only `cluster` and `chain` keep it from becoming ready.
  acceptDrift: [version]
  primary: {beaconNodes: []}
  secondary: {beaconNodes: []}
  extraArgs: []
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}
  storage: {size: 2Gi, className: null}
  extraEnv: []
  initContainers: []
  serviceAccountName: ""  # an existing one
  automountServiceAccountToken: false
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

protectors:
  replicas: 3  # the number of members in cluster.toml
  extraArgs: []
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 512Mi}
  storage: {size: 2Gi, className: null}
  extraEnv: []
  initContainers: []
  serviceAccountName: ""  # an existing one
  automountServiceAccountToken: false
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
