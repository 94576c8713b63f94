package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads the elements of one JSON array, as JSON without white space. Numbers keep their spelling. */
public final class JsonArrayReader implements InputReader {
    private final InputStream in;
    private final int maxElementBytes;
    private final JsonFactory factory;
    private @Nullable JsonParser parser;
    private InputPlace place = InputPlace.ofLine(1);
    private long elements;

    JsonArrayReader(InputStream in, int maxElementBytes) {
        this(in, maxElementBytes, false);
    }

    /** @param allowsNan passes NaN and Infinity on to a schema or parser that checks them */
    public JsonArrayReader(InputStream in, int maxElementBytes, boolean allowsNan) {
        this.in = in;
        this.maxElementBytes = maxElementBytes;
        this.factory = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(maxElementBytes)
                        .build())
                .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .configure(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, allowsNan)
                .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                .build();
    }

    @Override
    public InputPlace place() {
        return place;
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        try {
            parser = parser == null ? factory.createParser(in) : parser;
            return nextOrExplain(parser);
        } catch (CharConversionException e) {
            throw RecordFormatException.invalidJson(e);
        }
    }

    private byte @Nullable [] nextOrExplain(JsonParser json) throws IOException {
        try {
            return next(json);
        } catch (JsonProcessingException e) {
            boolean isInArray = !json.getParsingContext().inRoot();
            place = new InputPlace(json.currentLocation().getLineNr(), isInArray ? elements + 1 : 0);
            boolean isCutOff =
                    e instanceof JsonEOFException || e.getOriginalMessage().contains("end-of-input");
            throw isCutOff
                    ? new RecordFormatException("the input ends before the array is closed")
                    : RecordFormatException.invalidJson(e);
        }
    }

    private byte @Nullable [] next(JsonParser json) throws IOException {
        if (json.getParsingContext().inRoot()) {
            if (json.nextToken() == null) {
                return null;
            }
            if (!json.isExpectedStartArrayToken()) {
                place = InputPlace.ofLine(json.currentTokenLocation().getLineNr());
                throw new RecordFormatException("it does not start a JSON array. For one JSON value per line, use"
                        + " --format text. For an array inside an object, take it out first, as with: jq .items");
            }
        }
        if (json.nextToken() == JsonToken.END_ARRAY) {
            if (json.nextToken() != null) {
                place = InputPlace.ofLine(json.currentTokenLocation().getLineNr());
                throw new RecordFormatException("it has text after the end of the array");
            }
            return null;
        }
        place = new InputPlace(json.currentTokenLocation().getLineNr(), elements + 1);
        byte[] element = copy(json);
        elements++;
        return element;
    }

    private byte[] copy(JsonParser json) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator copy = factory.createGenerator(bytes)) {
            do {
                if (json.currentToken().isNumeric()) {
                    copy.writeNumber(json.getText());
                } else {
                    copy.copyCurrentEvent(json);
                }
                if (bytes.size() + copy.getOutputBuffered() > maxElementBytes) {
                    throw RecordFormatException.tooLong(maxElementBytes);
                }
            } while (json.getParsingContext().getNestingDepth() > 1 && json.nextToken() != null);
        }
        return bytes.toByteArray();
    }
}
