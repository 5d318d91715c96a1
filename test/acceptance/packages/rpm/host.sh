# Gives a Debian host an RPM database that describes a minimal RHEL 8.
fail() { echo "$*" >&2; exit 1; }
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
until_status() { for _ in {1..240}; do holdfast-crm status 2>&1 | grep "$1" && return; sleep 0.25; done; fail "crm status never showed: $1"; }
is_ours() { [[ "$(readlink -e "$1")" == /usr/lib/holdfast/* ]]; }
old=/srv/holdfast/holdfast-0.1.1-1.noarch.rpm
new=/srv/holdfast/holdfast-0.1.2-1.noarch.rpm
runtime=$(echo /srv/holdfast/holdfast-runtime-*.rpm)

# A failed scriptlet is only a warning for rpm.
strictly() {
  "$@" 2>&1 | tee /tmp/output
  ! grep -iE 'scriptlet failed|command not found|no such file' /tmp/output || fail "a scriptlet failed in: $*"
}

# stand_in NAME VERSION TAGS [FILE …]: installs a package whose files are programs that print its version.
stand_in() {
  printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: Stand-in' 'License: MIT' 'BuildArch: noarch' "$3" \
    %description Stand-in %install "echo 'echo $2' >program" \
    "for file in ${*:4}; do install -D program %{buildroot}\$file; done" %files "${@:4}" >/tmp/stand-in.spec
  rpmbuild --quiet -bb --define '__os_install_post %{nil}' --define '_rpmdir /tmp' /tmp/stand-in.spec
  strictly rpm -U "/tmp/noarch/$1-$2-1.noarch.rpm"
}

apt-get update -qq
apt-get install -qq -y --no-install-recommends rpm ${manager-} >/dev/null
mkdir -p /etc/rpm
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
export RPM_FORCE_DEBIAN=1
ln -sf bash /bin/sh

# RHEL 8 has glibc 2.28 and the libraries of GCC 8.
libraries=(
  {lib{c,m}.so.6,libdl.so.2,libpthread.so.0,ld-linux-{x86-64.so.2,aarch64.so.1}}\({,GLIBC_2.{2.5,3.{2..4},{3..28}}}\)
  libstdc++.so.6\({,CXXABI_1.3{,.{1..11}},GLIBCXX_3.4{,.{1..25}}}\) libgcc_s.so.1\({,GCC_3.{0,3,4},GCC_4.{2,3}.0}\)
  libatomic.so.1\({,LIBATOMIC_1.0}\)
)
stand_in base-system 8 "Provides: ${libraries[*]/%/(64bit)} rtld(GNU_HASH)
Provides: /bin/sh /usr/bin/perl /usr/sbin/groupadd /usr/sbin/useradd
Provides: perl(Cwd) perl(Errno) perl(Fcntl) perl(POSIX) perl(Socket)
Provides: coreutils diffutils findutils gawk grep gzip procps-ng sed tar util-linux"
