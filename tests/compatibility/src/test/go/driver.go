// Runs the operations of a test with Sarama.
//
//	driver BOOTSTRAP
//
// Reads one operation per line of standard input, as JSON with its name under "op", and prints one line of JSON for each.
// An error code from the broker is a result ({"error": CODE}). Any other error ends the program with a stack trace.
// The operations "member" and "load" print one line per event and run until SIGTERM.
// With KAFKA_USER, KAFKA_PASSWORD and KAFKA_CA_FILE in the environment, the client logs in over TLS.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/Shopify/sarama"
)

// An operation has the arguments of all operations.
type operation struct {
	Op, Topic, Group, Compression string
	Partitions                    int32
	Acks                          sarama.RequiredAcks
	Session                       int64
	Start                         any
	Records                       []record
	Config                        map[string]*string
	Names                         []string
}

type result = map[string]any

var operations = map[string]func(operation) result{
	"produce": produce, "consume": consume, "committed": committed, "groups": groups,
	"create": create, "grow": grow, "describe": describe, "configs": configs, "alter": alter, "delete": remove, "topics": topics,
}

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var o operation
		check(input.Decode(&o))
		switch o.Op {
		case "member":
			member(o)
		case "load":
			o.Group = o.Topic
			go produceRounds(o)
			member(o)
		default:
			emit(operations[o.Op](o))
		}
	}
}

var output sync.Mutex

func emit(r result) {
	output.Lock()
	defer output.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(r))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func bootstrap() []string {
	return strings.Split(os.Args[1], ",")
}

func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	// Sarama does not ask the broker for its versions. By default it sends versions that Kafka 4 has removed.
	config.Version = sarama.V2_2_0_0
	// Selects OffsetCommit v2 instead of v1, for the same reason.
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Return.Successes = true
	config.Admin.Timeout = 30 * time.Second
	if user, ok := os.LookupEnv("KAFKA_USER"); ok {
		authorities := x509.NewCertPool()
		authorities.AppendCertsFromPEM(must(os.ReadFile(os.Getenv("KAFKA_CA_FILE"))))
		config.Net.TLS.Enable = true
		config.Net.TLS.Config = &tls.Config{RootCAs: authorities}
		config.Net.SASL.Enable = true
		config.Net.SASL.Mechanism = sarama.SASLTypePlaintext
		config.Net.SASL.User = user
		config.Net.SASL.Password = os.Getenv("KAFKA_PASSWORD")
	}
	return config
}

func newClient() sarama.Client {
	return must(sarama.NewClient(bootstrap(), newConfig()))
}
