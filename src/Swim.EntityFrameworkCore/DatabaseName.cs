using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore;

/// <summary>Tells the outbox tables of different databases apart, without a connection and without the secrets of one.</summary>
internal static class DatabaseName
{
    // Providers rewrite a connection string with other synonyms once it is used, so only the values count.
    private static readonly string[][] Parts =
    [
        ["host", "server", "data source", "datasource", "filename", "address", "addr", "network address"],
        ["port"],
        ["database", "initial catalog", "db", "attachdbfilename"],
        ["search path", "searchpath"],
    ];

    public static string Of(DbContext db)
    {
        var connection = new DbConnectionStringBuilder();
        try
        {
            connection.ConnectionString = db.Database.IsRelational() ? db.Database.GetConnectionString() : null;
        }
        catch (ArgumentException)
        {
            // A provider may have a syntax of its own. Its databases then look alike.
        }

        var place = Parts.Select(names => Array.Find(names, connection.ContainsKey)).OfType<string>().Select(name => connection[name]);
        return string.Join('/', place.Append(db.Model.FindEntityType(typeof(SwimOutboxRow))?.GetSchemaQualifiedTableName()));
    }
}
