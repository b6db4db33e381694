// Ask.java STATEMENT - prints its value, by JDBC
import java.sql.DriverManager;
import java.sql.SQLException;

class Ask {
    public static void main(String[] arguments) throws SQLException {
        try (var connection = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"))) {
            var rows = connection.createStatement().executeQuery(arguments[0]);
            rows.next();
            System.out.println(rows.getString(1));
        }
    }
}
