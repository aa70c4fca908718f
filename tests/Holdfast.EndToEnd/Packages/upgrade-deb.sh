#!/bin/sh
# Upgrades packages that have the maintainer scripts in /debian, with the real dpkg and a stand-in for systemd.
# Prints the service's state after each upgrade. It installs packages, so it runs only in a container of tests/containers/run.
set -eu
test -f /debian/postinst
mkdir -p /run/systemd/system
cd /tmp

cat >/usr/bin/systemctl <<'END'
#!/bin/sh
case " $* " in
  *' is-enabled '*) cat /tmp/enablement ;;
  *' is-active '*) cat /tmp/state; grep -qx active /tmp/state ;;
  *' start '*) echo active >/tmp/state ;;
  *' stop '*) grep -qx inactive /tmp/state || date +%s.%N >>/tmp/journal; echo inactive >/tmp/state ;;
esac
END
cat >/usr/bin/journalctl <<'END'
#!/bin/sh
[ "$1" = --sync ] || awk -v since="${3#@}" '$1 >= since + 0' /tmp/journal
END
chmod +x /usr/bin/systemctl /usr/bin/journalctl

for version in 0.3.0 0.4.0 0.4.1; do
  install -D -t $version/DEBIAN /debian/p*
  printf 'Package: holdfast\nVersion: %s\nArchitecture: all\nMaintainer: test\nDescription: test\n' $version >$version/DEBIAN/control
  [ $version != 0.3.0 ] || printf '#!/bin/sh\ndeb-systemd-invoke stop holdfast.service\n' >$version/DEBIAN/prerm
  dpkg-deb --build $version >/dev/null
done

# upgrade FROM TO ENABLEMENT STATE
upgrade() {
  echo disabled >enablement
  echo inactive >state
  dpkg --install "$1.deb" >log 2>&1
  grep -qx inactive state
  echo "$3" >enablement
  echo "$4" >state
  date +%s.%N --date '1 second ago' >journal
  dpkg --install "$2.deb" >log 2>&1
  echo "$1 $3 $4: $(cat state)"
}

upgrade 0.3.0 0.4.0 disabled active
upgrade 0.3.0 0.4.0 disabled inactive
upgrade 0.4.0 0.4.1 disabled active
upgrade 0.4.0 0.4.1 disabled activating
upgrade 0.4.0 0.4.1 disabled inactive
upgrade 0.4.0 0.4.1 enabled inactive
