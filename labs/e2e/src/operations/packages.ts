import { join } from 'node:path';
import { sh } from '@lic/support/shell';
import { builtPackage, madeOnce, type PackageFormat, repository } from '../installed/artifacts.ts';

/** The package's file in the administrator's home directory. */
export const packageFiles = { deb: 'lic_1_all.deb', rpm: 'lic-1.rpm' };

const changeTemplates = "echo '# changed' | tee -a tree/usr/share/lic/config.yaml tree/etc/default/lic-agent";

/** Scripts that make the file `later` from the file `built`. */
const repack = {
  deb: `dpkg-deb -R built tree
    ${changeTemplates}
    sed -i 's/^Version: .*/Version: 999/' tree/DEBIAN/control
    dpkg-deb --root-owner-group -Znone -b tree later`,
  rpm: `mkdir tree
    rpm2archive - <built --nocompression | tar -xC tree
    ${changeTemplates}
    rpmbuild -bb '${repository}/packaging/rpm/lic.spec' -D '_sourcedir ${repository}/packaging/linux' \
      -D 'lic_version 999' -D 'lic_packager test' -D "lic_tree $PWD/tree" \
      -D "_topdir $PWD" -D "_dbpath $PWD/database" -D '_binary_payload w.ufdio'
    mv RPMS/*/*.rpm later`,
};

/** The built package as version 999, with other templates of the configuration files. */
export async function laterPackage(format: PackageFormat): Promise<string> {
  const script = `ln -s '${await builtPackage(format)}' built\n${repack[format]}`;
  return join(await madeOnce(`later-${format}`, (directory) => sh(script, directory)), 'later');
}

/** Debian's packages are not in rpm's database, so this one provides what RHEL's would, with the libraries of Node. */
const systemSpec = `Name: system
Version: 9
Release: 1
Summary: The packages of the system
License: none
BuildArch: noarch
Provides: system-release, system-release(releasever) = 9, /bin/sh, coreutils, glibc-common, shadow-utils, util-linux
$(rpm -qpR --dbpath "$PWD/database" built | grep -E '[.]so|^rtld' | sed 's/^/Provides: /')
%description
%files`;

/** An RPM without files, with which `dnf` on Debian can resolve the requirements of lic's. */
export async function systemRpm(): Promise<string> {
  const script = `ln -s '${await builtPackage('rpm')}' built
    echo "${systemSpec}" >system.spec
    rpmbuild -bb system.spec -D "_topdir $PWD" -D "_dbpath $PWD/database"
    mv RPMS/*/*.rpm system.rpm`;
  return join(await madeOnce('system-rpm', (directory) => sh(script, directory)), 'system.rpm');
}
