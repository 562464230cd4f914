# Push the release's image to a registry of your own, and name it here.
image: localhost/kho:0.9.0

# Whether the volumes are encrypted. "required" checks that, "external" takes your word for it, and "none" accepts plain
# disks.
encryption: required

# The S3 store for backups and the archive. The Secret kho-store has its keyID and secret.
store:
  endpoint: ""
  # The bucket's region, if the store has regions.
  region: ""
  bucket: kho-archive
  # The certificate of the store's authority as PEM text, if that is a private one.
  authority: ""

# With `helm install`, restores the store's archive. `options` are those of kho node restore, such as ["--at", "2050"].
restore:
  enabled: false
  options: []

queryNodes: 2

# With false, several nodes may share a machine, whose failure then stops the cluster.
oneNodePerMachine: true

# A class of null is the default one. The disks must be local or block devices.
volumes:
  class: null
  data: 100Gi
  archive: 100Gi

resources:
  requests: {cpu: 100m, memory: 512Mi}

# The address of the public site, which your ingress forwards to the service kho-public. Without one it does not run.
publicURL: ""

# Who may reach the query nodes, the public site and the metrics, as in a NetworkPolicy's `from`.
admit:
  clients: [{podSelector: {}}]
  public: [{namespaceSelector: {}}]
  metrics: [{namespaceSelector: {}}]

# Adds a PodMonitor and Kho's alerts. It needs the Prometheus operator.
prometheus: false
