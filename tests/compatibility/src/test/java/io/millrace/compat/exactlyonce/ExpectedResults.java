package io.millrace.compat.exactlyonce;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Generates the inputs of an application, and checks its results: one for each input, in order. */
interface ExpectedResults {
    int INPUT_PARTITIONS = 4;
    int OUTPUT_PARTITIONS = 3;

    /** Returns the next input. Numbers start at 0, and callers use them in order. */
    ProducerRecord<String, String> input(String topic, long number);

    /** Checks the next record of an output partition. */
    void verify(ConsumerRecord<String, String> result);

    /** Returns a new instance, which checks the results from the first one on. */
    ExpectedResults newInstance();
}
