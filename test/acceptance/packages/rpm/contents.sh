# Checks the dependencies and the format, compares the files with the Debian packages, and loads the firewalld services.
stand_in nodejs 24.1.0 'Epoch: 1'
! rpm -i --test "$new" || fail "Red Hat's Node.js 24 was accepted"
stand_in nodejs 26.1.0 'Epoch: 1'
rpm -i --test "$new"

for package in "$new" "$runtime"; do
  [ "$(rpm -qp --qf '%{PAYLOADCOMPRESSOR} %{FILEDIGESTALGO}' "$package")" = 'gzip 8' ] || fail 'expected gzip and SHA-256'
  ! rpm -qpR "$package" | grep ^rpmlib | grep -vE '<= (3\.|4\.([0-9]|1[0-4])[.-])' || fail 'rpm 4.14 lacks a feature'
  ! rpm -qpl "$package" | grep -vE 'holdfast|needrestart|\.service\.d$|/_crm$' || fail 'another package may own a path'
done

strictly rpm -i "$new" "$runtime"
for package in /srv/holdfast/*.deb; do dpkg-deb -x "$package" /tmp/deb; done
diff <(cd /tmp/deb && find . ! -type d | cut -c 2- | grep -vE 'lintian|changelog.Debian|^/etc/(apt|dpkg)/' |
  sed 's,/etc/default,/etc/sysconfig,; s,vendor-completions,site-functions,' | sort) \
  <(rpm -q --qf '[%{FILEMODES:perms} %{FILENAMES}\n]' holdfast holdfast-runtime | sed -n 's/^[^d][^ ]* //p' | sort)
for directory in runtime package; do diff -r {/tmp/deb,}/usr/lib/holdfast/$directory; done

systemctl mask firewalld
apt-get install -qq -y --no-install-recommends firewalld >/dev/null
for file in /usr/lib/firewalld/services/holdfast*.xml; do firewall-offline-cmd --add-service="$(basename "$file" .xml)"; done
firewall-offline-cmd --check-config
[ "$(firewall-offline-cmd --service=holdfast --get-ports)" = 5405-5412/udp ] || fail 'firewalld reads other ports'
