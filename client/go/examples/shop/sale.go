// The flash sale: a quota keeps its units back, and a purchase limit shares them among customers.

package main

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	holdfast "holdfast/client/go"
	pb "holdfast/client/go/holdfastv1"
)

const (
	saleSKU       = "RUNNER"
	saleWarehouse = 1
	saleUnits     = 20
	perCustomer   = 2

	saleChannel    = "sale"
	regularChannel = "web"
)

type phase string

const (
	announced phase = "announced"
	open      phase = "open"
	closed    phase = "closed"
)

type sale struct {
	Phase phase
	// Chosen once, and well after the sale's end: a different time would give every customer a new allowance.
	LimitsUntil time.Time
	Secret      []byte // keeps customers' names out of the ledger
}

// channel returns the channel of new orders. Only the sale's channel can take the units of its quota.
func (s sale) channel() string {
	if s.Phase == open {
		return saleChannel
	}
	return regularChannel
}

func (s sale) limits(o *order) []*pb.PurchaseLimit {
	if o.Channel != saleChannel {
		return nil
	}
	key := hmac.New(sha256.New, s.Secret)
	key.Write([]byte(o.Customer + "/" + saleSKU))
	return []*pb.PurchaseLimit{{
		Key:     hex.EncodeToString(key.Sum(nil)),
		Sku:     saleSKU,
		Maximum: perCustomer,
		Until:   timestamppb.New(s.LimitsUntil),
	}}
}

// prepareSale loads the sale. On the first start, it creates the stock, the quota and the sale.
func (s *shop) prepareSale(ctx context.Context) error {
	if err := s.db.load("sales", saleSKU, &s.sale); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := s.createStock(ctx); err != nil {
		return err
	}
	// The quota has no start time, because it protects nothing before it starts.
	quota := &pb.PutQuotaRequest{Sku: saleSKU, Warehouse: saleWarehouse, Channel: saleChannel, Quantity: saleUnits, Cap: true}
	if _, err := holdfast.Check(s.ledger.PutQuota(ctx, quota)); err != nil {
		return err
	}
	s.sale = sale{Phase: announced, LimitsUntil: time.Now().AddDate(1, 0, 0), Secret: make([]byte, 32)}
	rand.Read(s.sale.Secret) // never returns an error
	return s.db.save("sales", saleSKU, s.sale)
}

// closeSale stops new sale orders first, because the cap ends with the quota. Call it again if it fails.
func (s *shop) closeSale(ctx context.Context) error {
	if err := s.setPhase(closed); err != nil {
		return err
	}
	request := &pb.RemoveQuotaRequest{Sku: saleSKU, Warehouse: saleWarehouse, Channel: saleChannel}
	_, err := holdfast.Check(s.ledger.RemoveQuota(ctx, request))
	return err
}

func (s *shop) setPhase(next phase) error {
	s.saleLock.Lock()
	defer s.saleLock.Unlock()
	if s.sale.Phase == closed && next != closed {
		return fmt.Errorf("%w: the sale is closed", errConflict)
	}
	changed := s.sale
	changed.Phase = next
	if err := s.db.save("sales", saleSKU, changed); err != nil {
		return err
	}
	s.sale = changed
	return nil
}

func (s *shop) currentSale() sale {
	s.saleLock.Lock()
	defer s.saleLock.Unlock()
	return s.sale
}
