package io.millrace.formats;

import com.google.common.collect.Iterables;
import io.millrace.formats.registry.RecordPart;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Selects records by their key, their headers and a text in their value. All given conditions have to match. */
public final class LiteralFilter {
    public static final LiteralFilter ALL = new LiteralFilter(null, List.of(), null);

    private final byte @Nullable [] key;
    private final List<Header> headers;
    private final @Nullable TextSearch search;

    /** @throws IllegalArgumentException if a header is not written as NAME=VALUE */
    public LiteralFilter(@Nullable String key, List<String> headers, @Nullable String contained) {
        this.key = key == null ? null : Utils.utf8(key);
        this.headers = headers.stream().map(LiteralFilter::header).toList();
        this.search = contained == null ? null : new TextSearch(contained, false);
    }

    private static Header header(String text) {
        int equalsSign = text.indexOf('=');
        if (equalsSign < 1) {
            throw new IllegalArgumentException("header requires NAME=VALUE, not '" + text + "'.");
        }
        return new RecordHeader(text.substring(0, equalsSign), Utils.utf8(text.substring(equalsSign + 1)));
    }

    /** @param content returns the key or value to compare, and is called only if a condition needs it */
    public boolean matches(Iterable<Header> present, Function<RecordPart, byte @Nullable []> content) {
        return (headers.isEmpty() || headers.stream().allMatch(header -> Iterables.contains(present, header)))
                && (key == null || Arrays.equals(key, content.apply(RecordPart.KEY)))
                && (search == null || search.isIn(Utils.wrapNullable(content.apply(RecordPart.VALUE))));
    }
}
