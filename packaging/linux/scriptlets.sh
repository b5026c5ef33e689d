# The steps that the Debian package and the RPM share. The build puts them at the start of each of their scripts.

has_systemd() { [ -d /run/systemd/system ]; }

reload_units() { if has_systemd; then systemctl daemon-reload || true; fi; }

systemctl_on_services() {
  systemctl "$@" lic.service lic-agent.service lic-hosting.service lic-office.service 'lic@*.service'
}

# Prints the links by which the package's units are enabled.
enabling_links() {
  for link in /etc/systemd/system/*.wants/lic*; do
    case ${link##*/} in lic.service | lic@*.service | lic-agent.service | lic-hosting.service | lic-office.service | lic-pull.timer)
      echo "$link"
      ;;
    esac
  done
}

add_user() {
  getent group lic >/dev/null || groupadd --system lic
  getent passwd lic >/dev/null ||
    useradd --system --gid lic --home-dir /var/lib/lic --shell /usr/sbin/nologin --comment 'license server' lic
}

prepare_server() {
  # lic setup rewrites this file, so no package owns it. Where it was a conffile, dpkg keeps it as it is.
  [ -e /etc/lic/config.yaml ] || install -m 0640 -g lic /usr/share/lic/config.yaml /etc/lic
  setpriv --reuid lic --regid lic --clear-groups /usr/bin/lic identity -o /etc/lic >/dev/null
  echo 'With a license key, run on each server: sudo lic setup URL KEY --servers HOST[,HOST,HOST]'
  echo 'For a license file instead, send the vendor the output of: sudo -u lic lic identity -o /etc/lic'
  echo 'Then name that file and the vendor key in /etc/lic/config.yaml, and run: sudo systemctl enable --now lic'
}

# A configuration may contain secrets. One that can't be protected keeps its permissions, and the command says why.
protect_configurations() {
  if [ -e /etc/lic/config.yaml ]; then /usr/bin/lic site protect >/dev/null || true; fi
}

# Nothing is restarted: the servers of a triad restart one after the other, and an agent's jobs would lose their seats.
report_services() {
  has_systemd || return 0
  if systemctl_on_services --quiet is-active; then
    echo 'Running services use the earlier version until you restart them, one server at a time: systemctl restart lic'
  fi
  for link in $(enabling_links); do
    unit=${link##*/}
    systemctl --quiet is-active "$unit" || echo "$unit is stopped. Start it with: sudo systemctl start $unit"
  done
}

stop_services() { if has_systemd; then systemctl_on_services stop lic-pull.timer || true; fi; }

disable_services() { for link in $(enabling_links); do rm -f "$link"; done; }

# A new identity key needs a new license, and the usage record may be needed for an audit.
report_kept_files() { echo 'Keys and licenses stay in /etc/lic, and the data in /var/lib/lic.'; }
