# shellcheck shell=bash
# Sourced by walkthrough.sh. A machine is a set of namespaces with its own host name, address, /etc, /opt and /var. The folder
# $MACHINES/HOST holds those directories, and the ID of a process that keeps the namespaces alive.

readonly SUBNET=10.215.0

# write_etc FOLDER HOST: writes the least that useradd, systemd-analyze and .NET need, so that no setting or user of this computer
# reaches a machine. As on Debian and Ubuntu, the machine resolves its own name to a loopback address.
write_etc() {
  mkdir -p "$1"/{dotnet,systemd/system}
  cp /etc/{ld.so.cache,os-release} "$MACHINES/nsswitch.conf" "$1"
  sed "s/.* $2\$/127.0.1.1 $2/" "$MACHINES/hosts" >"$1/hosts"
  echo 'root:x:0:0::/:/bin/sh' >"$1/passwd"
  echo 'root:x:0:' >"$1/group"
  echo 'USERGROUPS_ENAB yes' >"$1/login.defs"
  echo /run/dotnet >"$1/dotnet/install_location"
}

# create_machine HOST NUMBER
create_machine() {
  local folder="$MACHINES/$1" pid
  mkdir -p "$folder"/{opt,var/lib,var/tmp,run/dotnet}
  write_etc "$folder/etc" "$1"
  # The runtime is mounted at a path of its own, because it may be installed where the service's user can't read it.
  # shellcheck disable=SC2016 # The variables are those of the inner shell.
  unshare --mount --net --uts bash -ec '
    echo "$1" >/proc/sys/kernel/hostname
    cd "$2"
    mount --bind "$DOTNET_ROOT" run/dotnet
    for name in run etc opt var; do mount --no-canonicalize --rbind "$name" "/$name"; done
    echo $$ >pid
    exec sleep infinity' machine "$1" "$folder" &
  pid=$!
  until [[ -s $folder/pid ]]; do
    kill -0 "$pid"
    sleep 0.02
  done
  ip link add name "veth$2" type veth peer name eth0 netns "$pid"
  ip link set "veth$2" master machines up
  # shellcheck disable=SC2029 # The address is computed here.
  ssh "root@$1" "ip address add $SUBNET.$2/24 dev eth0 && ip link set eth0 up && ip link set lo up"
}

# create_machines HOST...: connects them to one bridge, and makes their names resolvable on each of them and in the calling namespace.
create_machines() {
  local number name
  ip link set lo up
  ip link add name machines type bridge
  ip address add "$SUBNET.254/24" dev machines
  ip link set machines up
  echo '127.0.0.1 localhost' >"$MACHINES/hosts"
  for ((number = 1; number <= $#; number++)); do echo "$SUBNET.$number ${!number}" >>"$MACHINES/hosts"; done
  printf '%s: files\n' hosts passwd group >"$MACHINES/nsswitch.conf"
  for name in hosts nsswitch.conf; do mount --bind "$MACHINES/$name" "/etc/$name"; done
  for ((number = 1; number <= $#; number++)); do create_machine "${!number}" "$number"; done
}
