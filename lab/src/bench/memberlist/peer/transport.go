package main

import (
	"log"
	"net"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// countingTransport is the default transport of memberlist. It also counts the bytes that the process writes to its
// UDP and TCP sockets, as ../sentBytes.ts does for Node.js.
type countingTransport struct {
	*memberlist.NetTransport
	sent     atomic.Int64
	accepted chan net.Conn
}

// memberlist sends through the methods of this interface, so only they need to count.
var _ memberlist.NodeAwareTransport = (*countingTransport)(nil)

func listen(port int, logger *log.Logger) (*countingTransport, error) {
	config := memberlist.NetTransportConfig{BindAddrs: []string{host}, BindPort: port, Logger: logger}
	inner, err := memberlist.NewNetTransport(&config)
	if err != nil {
		return nil, err
	}
	transport := &countingTransport{NetTransport: inner, accepted: make(chan net.Conn)}
	go func() {
		for conn := range inner.StreamCh() {
			transport.accepted <- countingConn{conn, &transport.sent}
		}
	}()
	return transport, nil
}

func (t *countingTransport) WriteToAddress(datagram []byte, to memberlist.Address) (time.Time, error) {
	t.sent.Add(int64(len(datagram)))
	return t.NetTransport.WriteToAddress(datagram, to)
}

func (t *countingTransport) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	conn, err := t.NetTransport.DialAddressTimeout(to, timeout)
	if err != nil {
		return nil, err
	}
	return countingConn{conn, &t.sent}, nil
}

func (t *countingTransport) StreamCh() <-chan net.Conn { return t.accepted }

type countingConn struct {
	net.Conn
	sent *atomic.Int64
}

func (c countingConn) Write(data []byte) (int, error) {
	written, err := c.Conn.Write(data)
	c.sent.Add(int64(written))
	return written, err
}
