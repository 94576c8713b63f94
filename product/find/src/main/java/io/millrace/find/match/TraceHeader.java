package io.millrace.find.match;

import com.google.common.base.Ascii;
import io.millrace.formats.TextSearch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Reads the trace id from the header {@code traceparent} of W3C Trace Context: {@code 00-TRACE-SPAN-FLAGS}. */
public final class TraceHeader {
    public static final int ID_BYTES = 32;

    private static final int ID_START = 3;
    private static final Pattern TYPED = Pattern.compile("(?:\\p{XDigit}{2}-)?(\\p{XDigit}{32})(?:-[\\p{XDigit}-]*)?");
    private static final byte[] NAME = Utils.utf8("traceparent");
    private static final byte[] CLOUD_EVENTS_NAME = Utils.utf8("ce_traceparent");

    private TraceHeader() {}

    /**
     * Returns the id in lower case.
     *
     * @param text an id, or a whole header
     */
    static String parse(String text) {
        Matcher typed = TYPED.matcher(TextSearch.withoutPadding(text));
        if (!typed.matches()) {
            throw new IllegalArgumentException("A trace id has 32 hex digits, unlike '" + text
                    + "'. To find it in any header or value, search for it as text");
        }
        return typed.group(1).toLowerCase(Locale.ROOT);
    }

    /** Tests the name of a header within a buffer, in any case. */
    public static boolean isName(ByteBuffer bytes, int at, int length) {
        byte[] name = length == NAME.length ? NAME : CLOUD_EVENTS_NAME;
        if (length != name.length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (Ascii.toLowerCase((char) bytes.get(at + i)) != name[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the index of the id in the value of such a header, or -1 if the value is too short. A mapper of headers may have written it as a JSON string. */
    public static int idStart(ByteBuffer bytes, int valueAt, int valueLength) {
        int start = valueLength > 0 && bytes.get(valueAt) == '"' ? ID_START + 1 : ID_START;
        return valueLength < start + ID_BYTES ? -1 : valueAt + start;
    }

    /** Returns the ids in the headers of a record, in lower case. */
    public static List<String> idsOf(Record entry) {
        List<String> ids = new ArrayList<>(0);
        for (Header header : entry.headers()) {
            byte[] name = Utils.utf8(header.key());
            int start = isName(ByteBuffer.wrap(name), 0, name.length) && header.value() != null
                    ? idStart(ByteBuffer.wrap(header.value()), 0, header.value().length)
                    : -1;
            if (start >= 0) {
                ids.add(Ascii.toLowerCase(new String(header.value(), start, ID_BYTES, StandardCharsets.ISO_8859_1)));
            }
        }
        return ids;
    }
}
