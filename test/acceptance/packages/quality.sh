# Tests that lintian reports no errors, the manual pages render, and completion works in both shells.
fail() { echo "$*" >&2; exit 1; }
# A minimal Debian system excludes manual pages.
rm -f /etc/dpkg/dpkg.cfg.d/docker /etc/dpkg/dpkg.cfg.d/excludes
apt-get update -q
apt-get install -q -y --no-install-recommends holdfast lintian man-db bash-completion zsh
lintian --fail-on error /srv/holdfast/holdfast_0.1.2-*.deb /srv/holdfast/holdfast-runtime_*.deb
for page in holdfastd holdfast holdfast-crm crm; do
  said="$(man --warnings --encoding=UTF-8 $page 2>&1 >/dev/null)"
  [ -z "$said" ] || fail "man $page: $said"
done
systemd-analyze --version >/dev/null 2>&1 && systemd-analyze verify holdfast.service

bash --norc -c '
  . /usr/share/bash-completion/bash_completion
  _completion_loader crm
  COMP_LINE="crm sta" COMP_POINT=7 COMP_WORDS=(crm sta) COMP_CWORD=1
  compopt() { :; }
  _crm crm sta crm
  [[ " ${COMPREPLY[*]} " == *" status "* ]]' || fail 'bash does not complete "crm sta"'
cat >/tmp/complete.zsh <<'END'
zmodload zsh/zpty
zpty shell zsh -f -i
zpty -w shell 'autoload -Uz compinit && compinit -u && PS1=ready'
sleep 2
zpty -w -n shell $'crm sta\t'
sleep 3
zpty -r shell said '*crm sta*tus*' && print -r -- "completed"
END
timeout 30 zsh -f /tmp/complete.zsh | grep completed || fail 'zsh does not complete "crm sta"'
