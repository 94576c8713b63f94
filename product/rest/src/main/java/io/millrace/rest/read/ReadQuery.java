package io.millrace.rest.read;

import io.millrace.formats.LiteralFilter;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import io.millrace.insight.lag.StartPoint;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.RecordPrinter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parameters of a page or stream that say which records it wants. Compiling its filter takes too long for an event loop. */
record ReadQuery(
        StartPoint from,
        Optional<ReadCursor.Span> partitions,
        boolean skipsGaps,
        LiteralFilter literals,
        Optional<RecordFilter> where,
        RecordPrinter printer) {
    private static final Pattern SPAN = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    static ReadQuery of(RestCall call, StartPoint fromByDefault) {
        QueryParameters query = call.query();
        var printer = new RecordPrinter(call.http().parameter("topic"), call);
        String gaps = query.text("gaps").orElse("fail");
        if (!gaps.equals("fail") && !gaps.equals("skip")) {
            throw QueryParameters.invalid("gaps", gaps, "fail or skip");
        }
        try {
            return new ReadQuery(
                    query.time("from").map(ReadQuery::startPoint).orElse(fromByDefault),
                    query.text("partition").map(ReadQuery::span),
                    gaps.equals("skip"),
                    new LiteralFilter(
                            query.text("key").orElse(null),
                            query.all("header"),
                            query.text("contains").orElse(null),
                            printer::decoding),
                    query.text("where").map(expression -> RecordFilter.compile(expression, printer.decoding())),
                    printer);
        } catch (IllegalArgumentException e) {
            throw new RestException(400, e.getMessage());
        }
    }

    private static StartPoint startPoint(String text) {
        try {
            StartPoint point = StartPoint.parse(text, Instant.now(), ZoneOffset.UTC);
            // Negative times have special meanings in ListOffsets.
            return point instanceof StartPoint.Time(long ms) && ms < 0 ? new StartPoint.Beginning() : point;
        } catch (StartPoint.WrongUnitException e) {
            throw new RestException(400, "Invalid from: " + e.getMessage());
        } catch (IllegalArgumentException | ArithmeticException _) {
            throw QueryParameters.invalid("from", text, StartPoint.VALID_VALUES);
        }
    }

    private static ReadCursor.Span span(String text) {
        Matcher span = SPAN.matcher(text);
        if (span.matches()) {
            int first = Integer.parseInt(span.group(1));
            int last = span.group(2) == null ? first : Integer.parseInt(span.group(2));
            if (first <= last) {
                return new ReadCursor.Span(first, last);
            }
        }
        throw QueryParameters.invalid("partition", text, "a number, or a range such as 0-9");
    }

    boolean matches(RecordFields fields) {
        try {
            return literals.matches(fields, part -> printer.text(part, fields))
                    && (where.isEmpty() || where.get().matches(fields));
        } catch (IllegalArgumentException withoutResult) {
            throw new RestException(400, withoutResult.getMessage());
        }
    }
}
