# A Kho cluster on one machine, with its archive in an S3 store. The settings are in .env; see env.example.
name: kho

x-container: &container
  image: ${IMAGE:-localhost/kho:0.9.0}
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: unless-stopped
  ulimits: {nofile: "${OPEN_FILES:-65536}", nproc: 4096}
  depends_on: {secrets: {condition: service_completed_successfully}}
  configs: [{source: store-authority, target: /etc/kho/store/ca.crt}]
x-node: &node
  ADMIN: 0.0.0.0
  ENCRYPTION: ${ENCRYPTION:?copy env.example to .env, and fill it in}
x-members: &members
  STORAGE: n1 n2 n3
  QUERY: q1 q2
x-store: &store
  KHO_ARCHIVE_TO: far:${S3_BUCKET:?set it in .env}
  KHO_ARCHIVE_COPY: /var/lib/kho-copy
  SSL_CERT_DIR: /etc/kho/store
  RCLONE_CONFIG: /dev/null
  RCLONE_CONFIG_FAR_TYPE: s3
  RCLONE_CONFIG_FAR_PROVIDER: Other
  RCLONE_CONFIG_FAR_NO_CHECK_BUCKET: "true"
  RCLONE_CONFIG_FAR_ENDPOINT: ${S3_ENDPOINT:?set it in .env}
  RCLONE_CONFIG_FAR_REGION: ${S3_REGION:-}
  RCLONE_CONFIG_FAR_ACCESS_KEY_ID: ${S3_KEY_ID:?set it in .env}
  RCLONE_CONFIG_FAR_SECRET_ACCESS_KEY: ${S3_SECRET:?set it in .env}
x-administrator: &administrator
  KHO_ADMIN_ENDPOINTS: n1,n2,n3
  KHO_ENDPOINTS: q1,q2
  KHO_LOGS: docker compose logs
  KHO_CERT: /etc/kho/keys/node.crt
  KHO_KEY: /etc/kho/keys/node.key
  KHO_CA: /etc/kho/keys/ca.crt
x-storage: &storage
  <<: *container
  command: [khod, --config, /etc/kho/storage.toml]
x-query: &query
  <<: *container
  command: [khod, --config, /etc/kho/query.toml]
# A keeper puts the disclosure log back into a new volume. For a storage node, it takes backups and tests restoring.
x-keeper: &keeper
  <<: *container
  command: [kho-setup, keep, storage]
# A sender carries sealed files to the store. It has neither the data nor a key.
x-sender: &sender
  <<: *container
  command: [kho-archive, send]
  environment: *store

services:
  n1:
    <<: *storage
    environment: {<<: *node, NAME: n1, HOST: n1}
    volumes: ["n1:/var/lib/kho", "n1-archive:/var/backups/kho", "./secrets/n1:/etc/kho/keys:ro"]
  n1-keeper:
    <<: *keeper
    environment: {<<: [*node, *store], NAME: n1, HOST: n1, ADMIN: n1}
    volumes: ["n1:/var/lib/kho", "n1-archive:/var/backups/kho", "./secrets/n1:/etc/kho/keys:ro", "n1-copy:/var/lib/kho-copy"]
  n1-sender: {<<: *sender, volumes: ["n1-archive:/var/backups/kho"]}

  n2:
    <<: *storage
    environment: {<<: *node, NAME: n2, HOST: n2}
    volumes: ["n2:/var/lib/kho", "n2-archive:/var/backups/kho", "./secrets/n2:/etc/kho/keys:ro"]
  n2-keeper:
    <<: *keeper
    environment: {<<: [*node, *store], NAME: n2, HOST: n2, ADMIN: n2}
    volumes: ["n2:/var/lib/kho", "n2-archive:/var/backups/kho", "./secrets/n2:/etc/kho/keys:ro", "n2-copy:/var/lib/kho-copy"]
  n2-sender: {<<: *sender, volumes: ["n2-archive:/var/backups/kho"]}

  n3:
    <<: *storage
    environment: {<<: *node, NAME: n3, HOST: n3}
    volumes: ["n3:/var/lib/kho", "n3-archive:/var/backups/kho", "./secrets/n3:/etc/kho/keys:ro"]
  n3-keeper:
    <<: *keeper
    environment: {<<: [*node, *store], NAME: n3, HOST: n3, ADMIN: n3}
    volumes: ["n3:/var/lib/kho", "n3-archive:/var/backups/kho", "./secrets/n3:/etc/kho/keys:ro", "n3-copy:/var/lib/kho-copy"]
  n3-sender: {<<: *sender, volumes: ["n3-archive:/var/backups/kho"]}

  q1:
    <<: *query
    environment: {<<: *node, NAME: q1, HOST: q1}
    volumes: ["q1:/var/lib/kho", "q1-archive:/var/backups/kho", "./secrets/q1:/etc/kho/keys:ro"]
    ports: ["${CLIENT_BIND:-127.0.0.1}:7400:7400"]
  q1-keeper:
    <<: *keeper
    command: [kho-setup, keep, query]
    environment: {<<: [*node, *store], NAME: q1, HOST: q1}
    volumes: ["q1:/var/lib/kho", "./secrets/q1:/etc/kho/keys:ro", "q1-copy:/var/lib/kho-copy"]
  q1-sender: {<<: *sender, volumes: ["q1-archive:/var/backups/kho"]}

  q2:
    <<: *query
    environment: {<<: *node, NAME: q2, HOST: q2}
    volumes: ["q2:/var/lib/kho", "q2-archive:/var/backups/kho", "./secrets/q2:/etc/kho/keys:ro"]
    ports: ["${CLIENT_BIND:-127.0.0.1}:7410:7400"]
  q2-keeper:
    <<: *keeper
    command: [kho-setup, keep, query]
    environment: {<<: [*node, *store], NAME: q2, HOST: q2}
    volumes: ["q2:/var/lib/kho", "./secrets/q2:/etc/kho/keys:ro", "q2-copy:/var/lib/kho-copy"]
  q2-sender: {<<: *sender, volumes: ["q2-archive:/var/backups/kho"]}

  public:
    <<: *container
    # By this, `docker compose up` waits for the cluster, and fails without one.
    depends_on: {form: {condition: service_completed_successfully}}
    command: [kho-http, --config, /etc/kho/public.toml]
    environment: {<<: *node, FIRST_QUERY: q1, SECOND_QUERY: q2, URL: "${PUBLIC_URL:?set it in .env}"}
    volumes: ["public:/var/lib/kho", "./secrets/public:/etc/kho/keys:ro"]
    ports: ["127.0.0.1:8080:8080"]

  # These two run at each `docker compose up`, and do only what is missing.
  secrets:
    <<: *container
    depends_on: {}
    restart: "no"
    network_mode: none
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    command: [kho-setup, secrets]
    environment: {<<: *members, CLUSTER: "${CLUSTER:?set it in .env}", CLIENT_HOSTS: "${CLIENT_HOST:-localhost}"}
    working_dir: /etc/kho/keys
    volumes: ["./secrets:/etc/kho/keys", "n1:/var/lib/kho:ro"]
  form:
    <<: *container
    restart: "no"
    command: [kho-setup, form]
    environment: {<<: [*members, *administrator, *store]}
    volumes: ["./secrets/admin:/etc/kho/keys:ro"]

  # These run only by `docker compose run`.
  kho:
    <<: *container
    profiles: [tools]
    depends_on: {}
    restart: "no"
    entrypoint: [kho]
    environment: *administrator
    tmpfs: ["/var/lib/kho:mode=1777"]
    volumes: ["./secrets/admin:/etc/kho/keys:ro"]
  restore:
    <<: *container
    profiles: [tools]
    # The outboxes may have the old cluster's last erasures.
    depends_on: [n1-sender, n2-sender, n3-sender]
    restart: "no"
    entrypoint: [kho-restore]
    command: []
    environment: {<<: [*node, *members, *store], NAME: n1, HOST: n1}
    volumes: ["n1:/var/lib/kho", "n1-archive:/var/backups/kho", "./secrets/n1:/etc/kho/keys:ro", "n1-copy:/var/lib/kho-copy",
      "n2:/mnt/n2", "n3:/mnt/n3", "q1:/mnt/q1", "q2:/mnt/q2",
      "n2-archive:/var/backups/n2:ro", "n3-archive:/var/backups/n3:ro"]

configs:
  store-authority: {file: "${S3_AUTHORITY:-/dev/null}"}

volumes:
  n1:
  n1-archive:
  n1-copy:
  n2:
  n2-archive:
  n2-copy:
  n3:
  n3-archive:
  n3-copy:
  q1:
  q1-archive:
  q1-copy:
  q2:
  q2-archive:
  q2-copy:
  public:
