import org.apache.spark.sql.SparkSession;

/** Prints the result of each query as JSON. Takes the URL of the catalogue, and the queries. */
public final class ReadTables {
    public static void main(String[] arguments) {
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
                .getOrCreate();
        for (int i = 1; i < arguments.length; i++) {
            spark.sql(arguments[i]).toJSON().collectAsList().forEach(System.out::println);
        }
        spark.stop();
    }
}
