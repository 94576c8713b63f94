package io.millrace.rest.poll;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.http.HttpAnswer;
import java.io.ByteArrayOutputStream;
import org.apache.kafka.common.utils.Utils;

/** Builds a JSON response whose first field is the array {@code records}. */
public final class RecordArray {
    private static final int BYTES_MAX = 1 << 20;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int limit;
    private int count;

    public RecordArray(int limit) {
        this.limit = limit;
        bytes.writeBytes(Utils.utf8("{\"records\":["));
    }

    public void add(byte[] json) {
        if (count++ > 0) {
            bytes.write(',');
        }
        bytes.writeBytes(json);
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** The number of records that may follow. */
    public int room() {
        return bytes.size() >= BYTES_MAX ? 0 : limit - count;
    }

    /** @param others the other fields, at least one */
    public HttpAnswer answer(ObjectNode others) {
        bytes.writeBytes(Utils.utf8("]," + others.toString().substring(1) + '\n'));
        return new HttpAnswer(200, "application/json", bytes.toByteArray());
    }
}
