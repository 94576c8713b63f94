package io.millrace.formats.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.CharBuffer;

/** Makes a mapper read fractions with all their digits. They become BigDecimal, except for negative zero, NaN and the infinities, which only a double can hold. */
public final class ExactNumbers extends JsonParserDelegate {
    public ExactNumbers(JsonParser parser) {
        super(parser);
    }

    @Override
    public NumberTypeFP getNumberTypeFP() throws IOException {
        return isNaN() || (getText().startsWith("-0") && getDecimalValue().signum() == 0)
                ? NumberTypeFP.DOUBLE64
                : NumberTypeFP.BIG_DECIMAL;
    }

    @Override
    public double getDoubleValue() throws IOException {
        return isNaN() ? super.getDoubleValue() : Double.parseDouble(getText());
    }

    /** Copies the value at the current token. Numbers keep their spelling, and unpaired surrogates their escapes. Returns false if a number is NaN or infinite. */
    public static boolean copy(JsonParser from, JsonGenerator to) throws IOException {
        int depth = 0;
        boolean isFinite = true;
        do {
            JsonToken token = from.currentToken();
            if (token.isNumeric()) {
                to.writeNumber(from.getText());
                isFinite &= !from.isNaN();
            } else if (token == JsonToken.VALUE_STRING
                    && UnpairedSurrogates.occurIn(
                            CharBuffer.wrap(from.getTextCharacters(), from.getTextOffset(), from.getTextLength()))) {
                to.writeRawValue(UnpairedSurrogates.escapeIn(
                        TextNode.valueOf(from.getText()).toString()));
            } else {
                to.copyCurrentEvent(from);
            }
            if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
            }
        } while (depth > 0 && from.nextToken() != null);
        return isFinite;
    }
}
