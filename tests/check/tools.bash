# shellcheck shell=bash
# The programs that './check --system' and './check --release' need, and their installation. Part of ./check and of its scripts.

# Ends a script in tests/check/scripts as skipped. Takes the reason.
skip() { echo "$1"; exit 77; }

# Prints so many ports of 127.0.0.1 that are free now.
free_ports() {
  python3 -c 'import socket, sys; all = [socket.create_server(("127.0.0.1", 0)) for _ in range(int(sys.argv[1]))]; print(*(s.getsockname()[1] for s in all))' "$1"
}

add_tools_to_path() {
  local tools=$PWD/target/tools
  PATH=$tools/node/bin:$PATH:$tools/helm/bin:$tools/s3/bin:$tools/actionlint/bin:$tools/kubernetes/bin
}

has_python() { [ -x /usr/bin/python3 ] && /usr/bin/python3 -c "import $1" 2>/dev/null; }

has_postgres() { command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; }

has_node() {
  command -v node >/dev/null && command -v npm >/dev/null &&
    node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}

has_s3_servers() { command -v minio >/dev/null && command -v weed >/dev/null; }

has_kubernetes() { command -v etcd >/dev/null && command -v kubectl >/dev/null && hash kube-{apiserver,scheduler,controller-manager} 2>/dev/null; }

# SchemaClientsIT looks for the Python in this place.
has_schema_tools() { [ -x target/tools/python/bin/python ] && [ -x target/tools/python/bin/ruff ] && [ -x target/tools/python/bin/biome ]; }

# TableCommandsTest looks for it in this place.
has_pyiceberg() { [ -x target/tools/iceberg/bin/pyiceberg ]; }

# HttpSenders looks for it in this place.
has_syslog_ng() { [ -x target/tools/senders/usr/sbin/syslog-ng ]; }

# The tests of the packages install and run them in namespaces of their own, which only root can create.
can_test_packages() { command -v dpkg-deb >/dev/null && unshare --mount --net --pid --fork true 2>/dev/null; }

# Prints the Debian packages of the programs that are missing. Takes the suite.
missing_packages() {
  local each
  for each in kcat:kcat jq:jq node:nodejs npm:npm go:golang-go prometheus:prometheus chromium:chromium shellcheck:shellcheck curl:curl wrk:wrk openssl:openssl faketime:faketime cc:gcc; do
    command -v "${each%:*}" >/dev/null || echo "${each#*:}"
  done
  for each in confluent_kafka:confluent-kafka kafka:kafka snappy:snappy lz4.frame:lz4 zstandard:zstandard; do
    has_python "${each%:*}" || echo "python3-${each#*:}"
  done
  [ -d /usr/share/gocode/src/github.com/Shopify/sarama ] || echo golang-github-shopify-sarama-dev
  [ -e /usr/include/stdio.h ] || echo libc6-dev
  compgen -G '/usr/lib/*/rsyslog/omkafka.so' >/dev/null || echo rsyslog-kafka
  command -v prometheus-alertmanager >/dev/null || echo prometheus-alertmanager
  [ -x /usr/sbin/nginx ] || echo nginx-light
  has_postgres || echo postgresql
  for each in botocore oauthlib; do
    [ "$1" != release ] || has_python $each || echo "python3-$each"
  done
  [ "$1" != release ] || command -v firefox-esr >/dev/null || echo firefox-esr
  if can_test_packages; then
    command -v ip >/dev/null || echo iproute2
    command -v nft >/dev/null || echo nftables
    command -v systemd-notify >/dev/null || echo systemd
  fi
}

# Asks on a terminal. Elsewhere the option --system or --release is the consent.
may_install() {
  local answer
  [ "${CHECK_INSTALL-}" != never ] || return 1
  echo "   installing $1"
  [ -t 0 ] || return 0
  read -r -p '   Continue? [Y/n] ' answer && [[ $answer != [nN]* ]]
}

# The tests run their own nginx, rsyslogd and Prometheus. Debian starts the service of a new package unless policy-rc.d forbids it. An existing
# policy stays in force.
install_debian_packages() (
  if [ ! -e /usr/sbin/policy-rc.d ]; then
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -q
  apt-get install -y -q --no-install-recommends "$@" ||
    for package in "$@"; do apt-get install -y -q --no-install-recommends "$package"; done
)

# Unpacks syslog-ng into a directory, with the libraries that the machine lacks. Installing syslog-ng would remove rsyslog.
unpack_syslog_ng() (
  local packages=(syslog-ng-core syslog-ng-mod-http) libraries file
  apt-cache show "${packages[@]}" >/dev/null || apt-get update -q
  mapfile -t libraries < <(apt-get install -s --no-install-recommends "${packages[@]}" | awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }')
  mkdir -p "$1" && cd "$1" && apt-get download "${packages[@]}" "${libraries[@]}" || exit
  for file in *.deb; do dpkg -x "$file" . && rm "$file"; done
)

# Installs what is missing, if it can: Debian packages on the machine, Node, Helm, S3 servers, a Python and linters in target/tools.
# Takes the directory for the logs, and the suite.
install_tools() {
  local missing tools=$PWD/target/tools
  mapfile -t missing < <(missing_packages "$2")
  if [ ${#missing[@]} -gt 0 ] && command -v apt-get >/dev/null && [ "$(id -u)" = 0 ] && may_install "on this machine, with apt-get: ${missing[*]}"; then
    install_debian_packages "${missing[@]}" >"$1/apt.log" 2>&1 </dev/null
  fi
  if ! has_syslog_ng && command -v apt-get >/dev/null && may_install 'syslog-ng from Debian, in target/tools'; then
    unpack_syslog_ng "$tools/senders" >"$1/senders.log" 2>&1 </dev/null
  fi
  command -v micromamba >/dev/null || return 0
  if ! has_node && may_install 'Node 26 from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/node" -c conda-forge 'nodejs>=26,<27' >"$1/node.log" 2>&1 </dev/null
  fi
  if can_test_packages && ! command -v helm >/dev/null && may_install 'Helm from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/helm" -c conda-forge kubernetes-helm >"$1/helm.log" 2>&1 </dev/null
  fi
  if ! has_s3_servers && may_install 'MinIO and SeaweedFS from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/s3" -c conda-forge minio-server seaweedfs >"$1/s3.log" 2>&1 </dev/null
  fi
  if ! has_schema_tools && may_install 'python-confluent-kafka, Ruff and Biome from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/python" -c conda-forge python-confluent-kafka=2.14.0 attrs authlib cachetools certifi fastavro \
      googleapis-common-protos httpx jsonschema orjson protobuf requests ruff=0.16 biome=2.4 >"$1/python.log" 2>&1 </dev/null
  fi
  if ! has_pyiceberg && may_install 'pyiceberg from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/iceberg" -c conda-forge pyiceberg pyarrow >"$1/iceberg.log" 2>&1 </dev/null
  fi
  if ! command -v actionlint >/dev/null && may_install 'actionlint from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/actionlint" -c conda-forge actionlint >"$1/actionlint-install.log" 2>&1 </dev/null
  fi
  if [ "$2" = release ] && can_test_packages && ! has_kubernetes && may_install 'the control plane of Kubernetes from conda-forge, in target/tools'; then
    micromamba create -y -q -p "$tools/kubernetes" -c conda-forge etcd kubernetes-server kubernetes-client >"$1/kubernetes.log" 2>&1 </dev/null
  fi
  hash -r
}

# Prints a line for each kind of test that cannot run here. Takes the suite.
tests_without_tools() {
  missing_packages "$1" | sed 's/.*/tests with &. Install it: apt install &/'
  has_node || echo 'tests with Node. Install Node 26 or newer, with npm'
  has_syslog_ng || echo 'tests with syslog-ng. They need apt-get'
  has_s3_servers || echo 'tests with S3 servers. Install MinIO (minio) and SeaweedFS (weed)'
  has_schema_tools || echo 'tests with clients of the schema registry, and the linters of scripts. Install micromamba'
  has_pyiceberg || echo 'the test of tables with pyiceberg. Install micromamba'
  command -v actionlint >/dev/null || echo 'the check of the GitHub workflows. Install actionlint'
  if ! can_test_packages; then
    echo "tests of the packages. Run them as root on Debian or Ubuntu"
  elif ! command -v helm >/dev/null; then
    echo 'tests of the packages. Install Helm'
  elif [ "$1" = release ] && ! has_kubernetes; then
    echo 'tests of the packages. Install etcd, kube-apiserver, kube-scheduler, kube-controller-manager and kubectl'
  fi
}
