# tooling/release/rpm.mjs defines lic_version, lic_tree, lic_packager and the source directory.

# Stripping destroys the single executable.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The manual's examples and Slurm's hooks add no requirements.
%global __requires_exclude_from ^/usr/share/
%global __provides_exclude_from ^/usr/share/
# SHA-256, since rpm refuses MD5 in FIPS mode.
%global _binary_filedigest_algorithm 8
# RHEL 8 can't read the later format.
%global _rpmformat 4
%global shared_steps %(cat '%{_sourcedir}/scriptlets.sh')

Name: lic
Version: %{lic_version}
Release: 1
Summary: Redundant floating-license server
License: Apache-2.0
Group: System Environment/Daemons
Packager: %{lic_packager}
Requires(pre): glibc-common, shadow-utils
Requires(post): coreutils, util-linux
Requires(postun): coreutils
# On RHEL 8, a service reports its readiness through logger.
Requires: util-linux
Recommends: ca-certificates
# From version 4.19, rpmbuild makes a package require the owners of its files.
Provides: user(lic), group(lic)

%description
Three license servers share one signed license file and one pool of seats.
Any one of them may fail, and no product loses its seat.

This package has the server, the agent for build machines, and the commands
for administrators and vendors.

%install
cp -a '%{lic_tree}/.' '%{buildroot}'
mkdir -p '%{buildroot}/var/lib/lic'

%pre
set -e
%{shared_steps}
add_user

%post
set -e
%{shared_steps}
reload_units
# $1 counts the versions that are installed: 1 in a first installation, and 2 in an upgrade.
if [ "$1" = 1 ]; then prepare_server; fi
protect_configurations
report_services

%preun
%{shared_steps}
# In an upgrade, the old version runs this script and the next one last, with $1 = 1.
if [ "$1" = 0 ]; then stop_services; fi

%postun
%{shared_steps}
if [ "$1" = 0 ]; then
  # No purge follows that could do this.
  disable_services
  report_kept_files
fi
reload_units

%files
/usr/bin/lic
/usr/lib/firewalld/services/lic.xml
/usr/lib/systemd/system/*
/usr/share/lic
%doc /usr/share/doc/lic
%dir /usr/share/licenses/lic
%license /usr/share/licenses/lic/*
%config(noreplace) /etc/default/lic-agent
# The keys and data in these are not listed, not even as ghosts, which a removal would delete.
%dir %attr(0755, lic, lic) /etc/lic
%dir %attr(0700, lic, lic) /var/lib/lic
