package relay

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
)

// A frame is one byte of kind, a 32-bit big-endian length and that many bytes.
const (
	headSize   = 5
	maxPayload = 64 << 10 // bytes
	// window is the maximum number of unacknowledged frames in each direction.
	window = 16
	// batch is how many frames are sent, and acknowledged, in one write. Each write wakes the other process, and that costs more
	// than copying a frame.
	batch = window / 2
	// Buffered is the size of a full window in bytes. A connection must be able to buffer more than this. Otherwise a large
	// unread input would block the frames that stop the command.
	Buffered = window * (headSize + maxPayload)
)

type kind byte

const (
	kindInput  kind = 1 + iota // caller: the command's input; an empty payload means EOF
	kindHangUp                 // caller: cancel the command
	kindOut                    // server: bytes of standard output
	kindErr                    // server: bytes of standard error
	kindEnd                    // server: the command's result as JSON; the last frame
	kindTaken                  // both: acknowledges one frame, making room for another
)

type frame struct {
	kind    kind
	payload []byte
}

// fullPayloads recycles the payloads of full frames, because a large file would otherwise keep the garbage collector busy.
var fullPayloads = sync.Pool{New: func() any { return new([maxPayload]byte) }}

func newPayload(size uint32) []byte {
	if size == maxPayload {
		return fullPayloads.Get().(*[maxPayload]byte)[:]
	}
	return make([]byte, size)
}

// release recycles the payload, which must not be used afterwards.
func (f frame) release() {
	if len(f.payload) == maxPayload {
		fullPayloads.Put((*[maxPayload]byte)(f.payload))
	}
}

// errProtocol means that the received bytes violate the protocol.
var errProtocol = errors.New("protocol error")

func protocolError(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errProtocol, fmt.Sprintf(format, args...))
}

// readFrame returns io.EOF only if the connection ended before the frame began.
func readFrame(r io.Reader) (frame, error) {
	var head [headSize]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return frame{}, err
	}
	size := binary.BigEndian.Uint32(head[1:])
	if size > maxPayload {
		return frame{}, protocolError("a frame declares %d bytes, but the limit is %d", size, maxPayload)
	}
	f := frame{kind: kind(head[0]), payload: newPayload(size)}
	_, err := io.ReadFull(r, f.payload)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return f, err
}

// put queues a received frame. It fails if the peer has exceeded the window.
func put(waiting chan<- frame, f frame) error {
	select {
	case waiting <- f:
		return nil
	default:
		return protocolError("the peer sent more data than the buffer can hold")
	}
}

// peer sends frames to the other side of the connection, with flow control.
type peer struct {
	conn Conn
	room chan struct{} // one token for each frame that the other side can still buffer

	unacknowledged int // frames consumed since the last acknowledgment; used only by the consuming goroutine

	turn  chan struct{} // a one-token semaphore that serializes writes
	frame []byte
	err   error // why nothing more can be written: a frame may have been written in part
}

func newPeer(conn Conn) *peer {
	p := &peer{conn: conn, room: make(chan struct{}, window), turn: make(chan struct{}, 1)}
	for range window {
		p.room <- struct{}{}
	}
	p.turn <- struct{}{}
	return p
}

// send writes content in frames, each as soon as there is room for it.
func (p *peer) send(ctx context.Context, k kind, content []byte) (sent int, err error) {
	for sent < len(content) {
		select {
		case <-p.room:
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			return sent, context.Cause(ctx)
		}

		frames := 1
		for frames < batch && sent+frames*maxPayload < len(content) && p.reserveRoom() {
			frames++
		}
		next := content[sent:min(len(content), sent+frames*maxPayload)]
		if err := p.write(k, slices.Collect(slices.Chunk(next, maxPayload))...); err != nil {
			return sent, err
		}
		sent += len(next)
	}
	return sent, nil
}

// reserveRoom takes the room for one frame. It returns false if that would mean waiting.
func (p *peer) reserveRoom() bool {
	select {
	case <-p.room:
		return true
	default:
		return false
	}
}

// write writes a frame for each payload, whether or not there is room for it.
func (p *peer) write(k kind, payloads ...[]byte) error {
	<-p.turn
	defer func() { p.turn <- struct{}{} }()
	if p.err != nil {
		return p.err
	}
	p.frame = p.frame[:0]
	for _, payload := range payloads {
		p.frame = append(p.frame, byte(k))
		p.frame = binary.BigEndian.AppendUint32(p.frame, uint32(len(payload)))
		p.frame = append(p.frame, payload...)
	}
	_, p.err = p.conn.Write(p.frame)
	return p.err
}

// took counts a consumed frame, and acknowledges each complete batch. An incomplete batch never blocks the sender, because the
// window is larger than a batch.
func (p *peer) took() {
	p.unacknowledged++
	if p.unacknowledged < batch {
		return
	}
	p.unacknowledged = 0
	_ = p.write(kindTaken, make([][]byte, batch)...) // if it fails, so does reading the connection
}

// taken handles an acknowledgment from the other side.
func (p *peer) taken() error {
	select {
	case p.room <- struct{}{}:
		return nil
	default:
		return protocolError("the peer acknowledged more data than was sent")
	}
}
