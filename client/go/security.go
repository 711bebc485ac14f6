package holdfast

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// A TokenSource supplies the authentication token. It is called for each attempt, so the token can be rotated while the
// client is in use. It should cache a token that is expensive to obtain.
type TokenSource func(ctx context.Context) (string, error)

// Token returns a source that always supplies the given token.
func Token(token string) TokenSource {
	return func(context.Context) (string, error) { return token, nil }
}

// TokenFile returns a source that reads the file for each attempt. Surrounding white space is ignored.
func TokenFile(path string) TokenSource {
	return func(context.Context) (string, error) {
		text, err := os.ReadFile(path)
		return strings.TrimSpace(string(text)), err
	}
}

// tokenFor returns the token for an attempt, or "" if the client has none. The errors are statuses, as a node's would be.
func (client *Client) tokenFor(ctx context.Context) (string, error) {
	if client.token == nil {
		return "", nil
	}
	token, err := client.token(ctx)
	if err != nil {
		return "", status.Errorf(codes.Unauthenticated, "cannot get the token: %v", err)
	}
	isWrong := func(letter rune) bool { return letter <= ' ' || letter > '~' }
	if token == "" || strings.IndexFunc(token, isWrong) >= 0 {
		return "", status.Error(codes.Unauthenticated, "the token is empty, or contains white space or invalid characters")
	}
	return token, nil
}

func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
}

// authorized adds the client's token to the outgoing metadata.
func (client *Client) authorized(ctx context.Context) (context.Context, error) {
	token, err := client.tokenFor(ctx)
	return withToken(ctx, token), err
}

// TLSFiles builds Options.TLS from PEM files: the trusted CAs ("" for the system's), and a client certificate and key
// (both "" for none). The certificate is reloaded for each connection, so it can be rotated while the client is in use.
func TLSFiles(authorities, certificate, key string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if authorities != "" {
		text, err := os.ReadFile(authorities)
		if err != nil {
			return nil, fmt.Errorf("holdfast: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("holdfast: %s contains no PEM certificate", authorities)
		}
	}
	if certificate == "" && key == "" {
		return config, nil
	}
	if certificate == "" || key == "" {
		return nil, errors.New("holdfast: a client certificate and its key must be set together")
	}
	read := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(certificate, key)
		return &pair, err
	}
	if _, err := read(nil); err != nil {
		return nil, fmt.Errorf("holdfast: %w", err)
	}
	config.GetClientCertificate = read
	return config, nil
}
