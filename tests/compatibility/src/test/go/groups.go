package main

import (
	"context"
	"log"
	"os/signal"
	"syscall"
	"time"

	"github.com/Shopify/sarama"
)

func member(o operation) {
	stopping, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	config := newConfig()
	config.Consumer.Group.Session.Timeout = time.Duration(o.Session) * time.Millisecond
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	config.Consumer.Group.Rebalance.Retry.Backoff = 200 * time.Millisecond
	config.Consumer.Retry.Backoff = 200 * time.Millisecond
	config.Consumer.Offsets.CommitInterval = 200 * time.Millisecond
	client := must(sarama.NewClient(bootstrap(), config))
	group := must(sarama.NewConsumerGroupFromClient(o.Group, client))
	// Consume returns at each rebalance, and when a broker fails. Applications have to call it again.
	for stopping.Err() == nil {
		if err := group.Consume(stopping, []string{o.Topic}, handler{o, client}); err != nil {
			log.Print(err)
			time.Sleep(200 * time.Millisecond)
			// After a failed connection, Consume would try the same coordinator again.
			if err := client.RefreshCoordinator(o.Group); err != nil {
				log.Print(err)
			}
		}
	}
	check(group.Close())
}

type handler struct {
	operation
	client sarama.Client
}

func (h handler) Setup(session sarama.ConsumerGroupSession) error {
	emit(result{"assigned": append([]int32{}, session.Claims()[h.Topic]...)})
	return nil
}

func (handler) Cleanup(sarama.ConsumerGroupSession) error {
	return nil
}

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		values := []string{string(message.Value)}
		for len(claim.Messages()) > 0 {
			message = <-claim.Messages()
			values = append(values, string(message.Value))
		}
		emit(result{"received": values})
		session.MarkMessage(message, "")
		// This version commits only in the background, and does not say when.
		for session.Context().Err() == nil && !h.isCommitted(message) {
			time.Sleep(200 * time.Millisecond)
		}
		emit(result{"committed": values})
	}
	return nil
}

func (h handler) isCommitted(message *sarama.ConsumerMessage) bool {
	offset, err := committedOffset(h.client, h.operation, message.Partition)
	return err == nil && offset > message.Offset
}

func committedOffset(client sarama.Client, o operation, partition int32) (int64, error) {
	coordinator, err := client.Coordinator(o.Group)
	if err != nil {
		return 0, err
	}
	request := &sarama.OffsetFetchRequest{Version: 1, ConsumerGroup: o.Group}
	request.AddPartition(o.Topic, partition)
	response, err := coordinator.FetchOffset(request)
	if err != nil {
		return 0, err
	}
	block := response.GetBlock(o.Topic, partition)
	if block.Err != sarama.ErrNoError {
		return 0, block.Err
	}
	return block.Offset, nil
}

func committed(o operation) result {
	client := newClient()
	var offsets []int64
	for partition := int32(0); partition < o.Partitions; partition++ {
		offsets = append(offsets, must(committedOffset(client, o, partition)))
	}
	return result{"offsets": offsets}
}

func groups(operation) result {
	names := []string{}
	for name := range must(newAdmin().ListConsumerGroups()) {
		names = append(names, name)
	}
	return result{"groups": names}
}
