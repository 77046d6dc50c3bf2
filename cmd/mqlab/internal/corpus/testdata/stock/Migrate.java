/** Stands for a migration step, which connects to the database before the service starts. */
class Migrate {
    public static void main(String[] args) throws Exception {
        java.sql.DriverManager.getConnection(System.getenv("JDBC")).close();
    }
}
