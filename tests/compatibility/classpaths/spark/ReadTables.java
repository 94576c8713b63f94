import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;

/** Answers each query on the input with one line, which has its rows as a JSON array. Takes the URL of the catalogue, and a login. */
public final class ReadTables {
    private static final String AS_JSON =
            "to_json(struct(*), map('ignoreNullFields', 'false', 'timestampFormat', \"yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX\"))";

    public static void main(String[] arguments) throws IOException {
        SparkSession spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", "1")
                .config("spark.sql.session.timeZone", "UTC")
                .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
                .config("spark.sql.catalog.lake.type", "rest")
                .config("spark.sql.catalog.lake.uri", arguments[0])
                .config("spark.sql.catalog.lake.rest.auth.type", "basic")
                .config("spark.sql.catalog.lake.rest.auth.basic.username", arguments[1])
                .config("spark.sql.catalog.lake.rest.auth.basic.password", arguments[2])
                .getOrCreate();
        var queries = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String query = queries.readLine(); query != null; query = queries.readLine()) {
            var rows =
                    spark.sql(query).selectExpr(AS_JSON).as(Encoders.STRING()).collectAsList();
            System.out.println('[' + String.join(",", rows) + ']');
        }
        spark.stop();
    }
}
