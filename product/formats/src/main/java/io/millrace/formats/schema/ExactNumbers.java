package io.millrace.formats.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;

/** Makes a mapper read fractions with all their digits. They become BigDecimal, except for negative zero, which only a double can hold. */
public final class ExactNumbers extends JsonParserDelegate {
    public ExactNumbers(JsonParser parser) {
        super(parser);
    }

    @Override
    public NumberTypeFP getNumberTypeFP() throws IOException {
        return getText().startsWith("-0") && getDecimalValue().signum() == 0
                ? NumberTypeFP.DOUBLE64
                : NumberTypeFP.BIG_DECIMAL;
    }

    @Override
    public double getDoubleValue() throws IOException {
        return Double.parseDouble(getText());
    }

    /** Copies the value at the current token. Numbers keep their spelling. */
    public static void copy(JsonParser from, JsonGenerator to) throws IOException {
        int depth = 0;
        do {
            JsonToken token = from.currentToken();
            if (token.isNumeric()) {
                to.writeNumber(from.getText());
            } else {
                to.copyCurrentEvent(from);
            }
            if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
            }
        } while (depth > 0 && from.nextToken() != null);
    }
}
