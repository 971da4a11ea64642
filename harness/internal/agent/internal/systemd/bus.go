//go:build linux

package systemd

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/godbus/dbus/v5"
)

// managerSocket is systemd's private D-Bus socket, which systemctl also uses. It requires root.
const managerSocket = "/run/systemd/private"

// busTimeout is systemctl's limit for a call.
const busTimeout = 25 * time.Second

// showUnit returns the unit as `systemctl show` would, without the cost of a process. Each call connects anew, because
// systemd sends all its signals to an open connection.
func showUnit(ctx context.Context, name string) (unit, error) {
	ctx, cancel := context.WithTimeout(ctx, busTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "unix", managerSocket)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	answers := bufio.NewReader(conn)
	if err := logIn(conn, answers); err != nil {
		return nil, fmt.Errorf("log in to systemd: %w", err)
	}
	if err := requestProperties(conn, name); err != nil {
		return nil, fmt.Errorf("query systemd for %s: %w", name, err)
	}
	return readProperties(answers)
}

// logIn follows "Authentication Protocol" in the D-Bus specification. Unlike dbus.Conn it sends BEGIN before it waits for OK, so
// that systemd never gets BEGIN and the first message in one read.
func logIn(conn io.Writer, answers *bufio.Reader) error {
	if _, err := io.WriteString(conn, "\x00AUTH EXTERNAL\r\nDATA\r\nBEGIN\r\n"); err != nil {
		return err
	}
	for _, want := range []string{"DATA", "OK"} {
		line, err := answers.ReadString('\n')
		if err != nil {
			return err
		}
		if !strings.HasPrefix(line, want) {
			return fmt.Errorf("got the response %q, want %s", line, want)
		}
	}
	return nil
}

// requestProperties requests all properties in one call, so that they are consistent.
func requestProperties(conn io.Writer, name string) error {
	const allInterfaces = ""
	call := dbus.Message{Type: dbus.TypeMethodCall, Body: []any{allInterfaces}, Headers: map[dbus.HeaderField]dbus.Variant{
		dbus.FieldPath:      dbus.MakeVariant(unitPath(name)),
		dbus.FieldInterface: dbus.MakeVariant("org.freedesktop.DBus.Properties"),
		dbus.FieldMember:    dbus.MakeVariant("GetAll"),
		dbus.FieldSignature: dbus.MakeVariant(dbus.SignatureOf(allInterfaces)),
	}}
	var encoded bytes.Buffer
	if err := call.EncodeTo(&encoded, binary.LittleEndian); err != nil {
		return err
	}
	const serialOffset = 8 // the serial must not be 0, and only dbus.Conn can set the field
	binary.LittleEndian.PutUint32(encoded.Bytes()[serialOffset:], 1)
	_, err := encoded.WriteTo(conn)
	return err
}

// unitPath returns the object of a unit, with every byte of its name escaped: see sd_bus_path_encode(3).
func unitPath(name string) dbus.ObjectPath {
	path := []byte("/org/freedesktop/systemd1/unit/")
	for _, c := range []byte(name) {
		path = fmt.Appendf(path, "_%02x", c)
	}
	return dbus.ObjectPath(path)
}

// readProperties reads the answer, and skips the signals before it.
func readProperties(answers io.Reader) (unit, error) {
	for {
		message, err := dbus.DecodeMessage(answers)
		switch {
		case err != nil:
			return nil, fmt.Errorf("read systemd's response: %w", err)
		case message.Type == dbus.TypeSignal:
			continue
		case len(message.Body) == 1:
			if all, ok := message.Body[0].(map[string]dbus.Variant); ok {
				return unitOf(all), nil
			}
		}
		return nil, fmt.Errorf("systemd returned %v", message.Body)
	}
}

func unitOf(all map[string]dbus.Variant) unit {
	u := unit{}
	for name := range strings.SplitSeq(properties, ",") {
		u[name] = format(all[name].Value())
	}
	return u
}

// format prints a property like systemctl.
func format(value any) string {
	switch value := value.(type) {
	case nil:
		return ""
	case bool:
		if value {
			return "yes"
		}
		return "no"
	case []string:
		return strings.Join(value, " ")
	case []byte:
		return fmt.Sprintf("%x", value)
	case []any: // a job's number and its object
		return format(value[0])
	}
	return fmt.Sprint(value)
}
