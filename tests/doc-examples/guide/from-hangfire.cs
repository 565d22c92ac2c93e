public class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options);
