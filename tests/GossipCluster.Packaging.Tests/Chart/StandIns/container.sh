# Runs a command as a container engine would: in a root of its own, which has only the system's libraries and the given folders.
# Call it in a new mount namespace: container.sh EMPTY_FOLDER ro|rw UID GROUP [SOURCE TARGET ro|rw]... -- COMMAND...
set -eu
root=$1 root_mode=$2 user=$3 group=$4
shift 4

bind() {
  mkdir -p "$root$2"
  mount --bind -o "$3" "$1" "$root$2"
}

mount -t tmpfs -o mode=755 root "$root"
mkdir -m 1777 "$root/tmp"
for folder in /usr/lib /lib /lib64 /proc /sys /dev; do
  if [ -d "$folder" ]; then bind "$folder" "$folder" ro; fi
done
while [ "$1" != -- ]; do
  bind "$1" "$2" "$3"
  shift 3
done
shift
mount -o "remount,bind,$root_mode" "$root"
exec chroot --userspec="$user:0" --groups="$group" "$root" "$@"
