using System.Text;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Lies;

/// <summary>Changes one field of a payload without knowing its kind, so a kind that is added later is lied about too.</summary>
internal static class Scrambler
{
    /// <summary>The payload with another value of the same type in one field; unchanged where it is no MessagePack.</summary>
    public static byte[] Scramble(Cell cell, Prng prng)
    {
        var fields = cell.Key.Kind is CellKind.Chunk or CellKind.Trace ? [] : FieldsOf(cell.Payload);
        if (fields.Count == 0) return cell.Payload.ToArray();
        var (type, place) = prng.Pick(fields);
        var value = CellPayloads.Write((ref writer) =>
        {
            if (type == MessagePackType.Integer) writer.Write(prng.Number());
            else if (type == MessagePackType.Boolean) writer.Write(prng.Chance(500));
            else if (type == MessagePackType.String) writer.Write(prng.Text());
            else writer.Write(Encoding.UTF8.GetBytes(prng.Text()));
        });
        return [.. cell.Payload.Span[..place.Start], .. value, .. cell.Payload.Span[place.End..]];
    }

    private static List<(MessagePackType Type, Range Place)> FieldsOf(ReadOnlyMemory<byte> payload)
    {
        var fields = new List<(MessagePackType, Range)>();
        var reader = new MessagePackReader(payload);
        try
        {
            while (!reader.End)
            {
                var (type, start) = (reader.NextMessagePackType, (int)reader.Consumed);
                if (type == MessagePackType.Array) reader.ReadArrayHeader();
                else reader.Skip();
                if (type != MessagePackType.Array) fields.Add((type, start..(int)reader.Consumed));
            }
        }
        catch (Exception fault) when (Malformed.IsParseError(fault))
        {
            // An earlier lie, of a kind whose bytes nobody checks.
            return [];
        }

        return fields;
    }
}
