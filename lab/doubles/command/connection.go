package command

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// The first and the longest pause between connection attempts. Each pause is 1.5 times the previous pause.
const (
	firstPause   = 100 * time.Millisecond
	longestPause = 5 * time.Second
)

// Hop holds the connection settings for one SSH server.
type Hop struct {
	Host               string   `pulumi:"host"`
	Port               *float64 `pulumi:"port,optional" default:"22"`
	User               *string  `pulumi:"user,optional" default:"root"`
	Password           *string  `pulumi:"password,optional" provider:"secret"`
	PrivateKey         *string  `pulumi:"privateKey,optional" provider:"secret"`
	PrivateKeyPassword *string  `pulumi:"privateKeyPassword,optional" provider:"secret"`
	HostKey            *string  `pulumi:"hostKey,optional"`
	DialErrorLimit     *int     `pulumi:"dialErrorLimit,optional" default:"10"`
	PerDialTimeout     *int     `pulumi:"perDialTimeout,optional" default:"15"`
}

// Connection holds the settings for the target machine. Changing any field reruns the command, like any other input.
type Connection struct {
	Hop
	Proxy *Proxy `pulumi:"proxy,optional"`
}

// Proxy is the optional SSH bastion of a connection.
type Proxy struct{ Hop }

func (c *Hop) address() string {
	return net.JoinHostPort(c.Host, strconv.Itoa(int(*c.Port)))
}

// link is an SSH client, together with the client for its proxy if there is one.
type link struct {
	*ssh.Client
	carrier *ssh.Client
}

// Close closes both connections.
func (l *link) Close() error {
	err := l.Client.Close()
	if l.carrier != nil {
		l.carrier.Close()
	}
	return err
}

// dial connects to the machine, through the proxy if there is one.
func (c *Connection) dial(ctx context.Context) (*link, error) {
	config, err := c.clientConfig()
	if err != nil {
		return nil, err
	}
	if c.Proxy == nil {
		client, err := retry(ctx, "Dial", *c.DialErrorLimit, func() (*ssh.Client, error) {
			return ssh.Dial("tcp", c.address(), config)
		})
		return &link{Client: client}, err
	}
	client, err := c.dialByProxy(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	return client, nil
}

// dialByProxy has three stages, each with its own retries: the connection to the proxy, the connection from the proxy
// to the machine, and the SSH handshake. The first stage uses the proxy's dialErrorLimit, and the others use the
// machine's. As in the original, a failed handshake is retried on the same closed stream, so the retries always fail.
func (c *Connection) dialByProxy(ctx context.Context, config *ssh.ClientConfig) (*link, error) {
	proxyConfig, err := c.Proxy.clientConfig()
	if err != nil {
		return nil, err
	}
	carrier, err := retry(ctx, "Dial proxy", *c.Proxy.DialErrorLimit, func() (*ssh.Client, error) {
		return ssh.Dial("tcp", c.Proxy.address(), proxyConfig)
	})
	if err != nil {
		return nil, err
	}
	stream, err := retry(ctx, "Dial from proxy", *c.DialErrorLimit, func() (net.Conn, error) {
		return carrier.Dial("tcp", c.address())
	})
	if err != nil {
		carrier.Close()
		return nil, err
	}
	client, err := retry(ctx, "Dial", *c.DialErrorLimit, func() (*ssh.Client, error) {
		conn, channels, requests, err := ssh.NewClientConn(stream, c.address(), config)
		if err != nil {
			return nil, err
		}
		return ssh.NewClient(conn, channels, requests), nil
	})
	if err != nil {
		carrier.Close()
		return nil, err
	}
	return &link{client, carrier}, nil
}

// retry repeats attempt after any error, up to limit times. A limit of -1 retries until ctx is canceled.
func retry[T any](ctx context.Context, what string, limit int, attempt func() (T, error)) (T, error) {
	var none T
	of := "inf"
	if limit >= 0 {
		of = strconv.Itoa(limit)
	}
	pause := firstPause
	for failed := 0; ; failed++ {
		result, err := attempt()
		if err == nil {
			return result, nil
		}
		if limit >= 0 && failed >= limit {
			return none, fmt.Errorf("after %d failed attempts: %w", failed, err)
		}
		serve.LogStatus(ctx, fmt.Sprintf("%s %d/%s failed: retrying", what, failed+1, of))
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return none, ctx.Err()
		}
		pause = min(pause*3/2, longestPause)
	}
}

// clientConfig builds the SSH configuration from the hop's credentials. Timeout limits only the TCP connect. Like the
// original, it offers only the host key algorithm that has the name of the pinned key's type. For an RSA key that is
// ssh-rsa (SHA-1), which OpenSSH 8.8 and later disable.
func (c *Hop) clientConfig() (*ssh.ClientConfig, error) {
	config := &ssh.ClientConfig{
		User:            *c.User,
		HostKeyCallback: ssh.InsecureIgnoreHostKey(),
		Timeout:         time.Duration(*c.PerDialTimeout) * time.Second,
	}
	if c.HostKey != nil {
		key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(*c.HostKey))
		if err != nil {
			return nil, fmt.Errorf("hostKey is not a line of authorized_keys format: %w", err)
		}
		config.HostKeyCallback = ssh.FixedHostKey(key)
		config.HostKeyAlgorithms = []string{key.Type()}
	}
	if c.PrivateKey != nil {
		signer, err := c.signer()
		if err != nil {
			return nil, err
		}
		config.Auth = append(config.Auth, ssh.PublicKeys(signer))
	}
	if c.Password != nil {
		config.Auth = append(config.Auth, ssh.Password(*c.Password), ssh.KeyboardInteractive(c.answer))
	}
	return config, offerAgentKeys(config)
}

func (c *Hop) signer() (ssh.Signer, error) {
	if c.PrivateKeyPassword != nil {
		return ssh.ParsePrivateKeyWithPassphrase([]byte(*c.PrivateKey), []byte(*c.PrivateKeyPassword))
	}
	return ssh.ParsePrivateKey([]byte(*c.PrivateKey))
}

func (c *Hop) answer(_, _ string, questions []string, _ []bool) ([]string, error) {
	answers := make([]string, len(questions))
	for i := range answers {
		answers[i] = *c.Password
	}
	return answers, nil
}

// offerAgentKeys adds all keys of the agent at SSH_AUTH_SOCK as the last authentication method. Like the original, it
// fails on a stale socket even if no agent is needed, and does not close the socket. The SSH library tries only the
// first method of each kind, so the agent is no fallback for a rejected privateKey.
func offerAgentKeys(config *ssh.ClientConfig) error {
	socket := os.Getenv("SSH_AUTH_SOCK")
	if socket == "" {
		return nil
	}
	stream, err := net.Dial("unix", socket)
	if err == nil {
		keyring := agent.NewClient(stream)
		config.Auth = append(config.Auth, ssh.PublicKeysCallback(keyring.Signers))
	}
	return err
}
