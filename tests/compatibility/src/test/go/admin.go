package main

import "github.com/Shopify/sarama"

func newAdmin() sarama.ClusterAdmin {
	return must(sarama.NewClusterAdmin(bootstrap(), newConfig()))
}

// Turns an error of the broker into a result.
func outcome(err error) result {
	switch failure := err.(type) {
	case nil:
		return result{}
	case sarama.KError:
		return result{"error": int(failure)}
	case *sarama.TopicError:
		return outcome(failure.Err)
	case *sarama.TopicPartitionError:
		return outcome(failure.Err)
	}
	panic(err)
}

func create(o operation) result {
	detail := &sarama.TopicDetail{NumPartitions: o.Partitions, ReplicationFactor: 1, ConfigEntries: o.Config}
	return outcome(newAdmin().CreateTopic(o.Topic, detail, false))
}

func grow(o operation) result {
	return outcome(newAdmin().CreatePartitions(o.Topic, o.Partitions, nil, false))
}

func describe(o operation) result {
	partitions := must(newAdmin().DescribeTopics([]string{o.Topic}))[0].Partitions
	leaders := make([]int32, len(partitions))
	for _, partition := range partitions {
		leaders[partition.ID] = partition.Leader
	}
	return result{"leaders": leaders}
}

// ClusterAdmin.DescribeConfig sends version 0, which Kafka 4 has removed.
func configs(o operation) result {
	resource := &sarama.ConfigResource{Type: sarama.TopicResource, Name: o.Topic, ConfigNames: o.Names}
	request := &sarama.DescribeConfigsRequest{Version: 1, Resources: []*sarama.ConfigResource{resource}}
	values := map[string]string{}
	for _, entry := range must(must(newClient().Controller()).DescribeConfigs(request)).Resources[0].Configs {
		values[entry.Name] = entry.Value
	}
	return result{"values": values}
}

func alter(o operation) result {
	return outcome(newAdmin().AlterConfig(sarama.TopicResource, o.Topic, o.Config, false))
}

func remove(o operation) result {
	return outcome(newAdmin().DeleteTopic(o.Topic))
}

func topics(operation) result {
	return result{"topics": must(newClient().Topics())}
}
