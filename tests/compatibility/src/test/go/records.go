package main

import (
	"strconv"
	"time"

	"github.com/Shopify/sarama"
)

type record struct {
	Offset    int64             `json:"offset"`
	Key       *string           `json:"key"`
	Value     *string           `json:"value"`
	Headers   map[string]string `json:"headers"`
	Timestamp int64             `json:"timestamp"`
}

var codecs = map[string]sarama.CompressionCodec{
	"none": sarama.CompressionNone, "gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy, "lz4": sarama.CompressionLZ4,
}

func encoded(text *string) sarama.Encoder {
	if text == nil {
		return nil
	}
	return sarama.StringEncoder(*text)
}

func decoded(data []byte) *string {
	if data == nil {
		return nil
	}
	text := string(data)
	return &text
}

func produce(o operation) result {
	config := newConfig()
	config.Producer.Compression = codecs[o.Compression]
	config.Producer.RequiredAcks = o.Acks
	producer := must(sarama.NewSyncProducer(bootstrap(), config))
	var messages []*sarama.ProducerMessage
	for _, r := range o.Records {
		message := &sarama.ProducerMessage{Topic: o.Topic, Key: encoded(r.Key), Value: encoded(r.Value), Timestamp: time.UnixMilli(r.Timestamp)}
		for name, value := range r.Headers {
			message.Headers = append(message.Headers, sarama.RecordHeader{Key: []byte(name), Value: []byte(value)})
		}
		messages = append(messages, message)
	}
	check(producer.SendMessages(messages))
	check(producer.Close())
	var offsets []int64
	for _, message := range messages {
		offsets = append(offsets, message.Offset)
	}
	return result{"offsets": offsets}
}

// Produces two records to each partition, waits for their acknowledgements, and repeats that.
func produceRounds(o operation) {
	config := newConfig()
	config.Producer.Compression = sarama.CompressionSnappy
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Retry.Max = 1000
	producer := must(sarama.NewSyncProducer(bootstrap(), config))
	for n := int32(0); ; time.Sleep(500 * time.Millisecond) {
		var messages []*sarama.ProducerMessage
		var values []string
		for end := n + 2*o.Partitions; n < end; n++ {
			value := strconv.Itoa(int(n))
			values = append(values, value)
			messages = append(messages, &sarama.ProducerMessage{Topic: o.Topic, Partition: n % o.Partitions, Value: encoded(&value)})
		}
		if failed, ok := producer.SendMessages(messages).(sarama.ProducerErrors); ok {
			panic(failed[0])
		}
		emit(result{"acknowledged": values})
	}
}

func consume(o operation) result {
	client := newClient()
	start := sarama.OffsetOldest
	if timestamp, ok := o.Start.(float64); ok {
		start = int64(timestamp)
	} else if o.Start == "latest" {
		start = sarama.OffsetNewest
	}
	first, end := must(client.GetOffset(o.Topic, 0, start)), must(client.GetOffset(o.Topic, 0, sarama.OffsetNewest))
	partition := must(must(sarama.NewConsumerFromClient(client)).ConsumePartition(o.Topic, 0, first))
	records := []record{}
	for first+int64(len(records)) < end {
		m := <-partition.Messages()
		headers := map[string]string{}
		for _, header := range m.Headers {
			headers[string(header.Key)] = string(header.Value)
		}
		records = append(records, record{m.Offset, decoded(m.Key), decoded(m.Value), headers, m.Timestamp.UnixMilli()})
	}
	check(partition.Close())
	return result{"start": first, "end": end, "records": records}
}
