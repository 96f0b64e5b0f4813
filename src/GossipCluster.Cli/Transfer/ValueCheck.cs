using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Cli.Transfer;

/// <summary>Finds what a node would refuse in a value, before anything is written. It throws <see cref="InvalidDataException"/>.</summary>
internal static class ValueCheck
{
    private static readonly int ValueBytesMax = OperationLimits.Default.RegisterBytesMax;
    private static readonly string[] FieldTypes = ["counter", "set", "register", "flag", "map"];
    private static readonly string[] RedisFieldTypes = [.. FieldTypes, "list", "sortedset", "hll"];

    /// <param name="key">A key whose data type is known.</param>
    /// <param name="isRedis">True if it is a map in the bucket type of Redis clients, which can hold more than other maps.</param>
    public static void Check(FileKey key, bool isRedis)
    {
        if (key.Initial is not null && key.Datatype != "limit") throw new InvalidDataException("Only a limit has an initial stock.");
        if (key.Registers is not null && key.Datatype != "hll") throw new InvalidDataException("Only a HyperLogLog has registers.");
        if (key.Datatype == "hll") RegistersOf(key.Registers);
        else Check(key.Datatype!, key.Value, "value", isRedis, depth: 0);
        if (key.Initial is { } initial) CheckStock(initial, "initial");
    }

    /// <summary>Decodes what a HyperLogLog has counted.</summary>
    public static byte[] RegistersOf(string? text)
    {
        if (text is null) throw new InvalidDataException("A HyperLogLog needs the member 'registers', as an export writes it.");
        var merge = Base64.IsValid(text) ? new Operation.AddToHll([]) { Merge = Convert.FromBase64String(text) } : null;
        return merge is not null && OperationValidator.Check(DataType.Hll, merge, OperationLimits.Default) is null ? merge.Merge.ToArray()
            : throw new InvalidDataException("The registers of the HyperLogLog are damaged.");
    }

    private static void Check(string datatype, JsonElement value, string what, bool isRedis, int depth)
    {
        if (depth > OperationLimits.DepthMax) throw new InvalidDataException($"Maps are nested more than {OperationLimits.DepthMax} deep.");
        switch (datatype)
        {
            case "counter":
                JsonValues.Whole(value, what);
                break;
            case "limit":
                CheckStock(JsonValues.Whole(value, what), what);
                break;
            case "flag":
                JsonValues.Flag(value, what);
                break;
            case "register":
                CheckSize(JsonValues.Bytes(value, what), what, ValueBytesMax);
                break;
            case "set" or "gset":
                foreach (var element in JsonValues.Items(value, what)) CheckElement(element, isRedis, OperationLimits.ElementBytesMax);
                break;
            case "list":
                foreach (var element in JsonValues.Items(value, what)) CheckElement(element, mayBeBinary: true, ValueBytesMax);
                break;
            case "sortedset":
                foreach (var (name, _) in JsonValues.Scores(value, what)) CheckSize(name, "A member", OperationLimits.ElementBytesMax);
                break;
            case "hll":
                RegistersOf(value.ValueKind == JsonValueKind.Object && value.TryGetProperty("registers", out var registers)
                    ? JsonValues.Text(registers, "registers")
                    : null);
                break;
            case "map":
                foreach (var field in JsonValues.Fields(value, what)) CheckField(field, isRedis, depth + 1);
                break;
            case "document":
                DocumentCheck.Check(value);
                break;
            default:
                throw new InvalidDataException($"This version of gossip does not know the data type {FileKey.Quote(datatype)}.");
        }
    }

    private static void CheckField(JsonProperty field, bool isRedis, int depth)
    {
        var (what, separator) = ($"The field {FileKey.Quote(field.Name)}", field.Name.LastIndexOf('_'));
        var datatype = field.Name[(separator + 1)..];
        if (separator < 0 || !(isRedis ? RedisFieldTypes : FieldTypes).Contains(datatype, StringComparer.Ordinal))
            throw new InvalidDataException($"{what} must end with its type: _{string.Join(", _", FieldTypes)}.");
        CheckSize(Encoding.UTF8.GetBytes(field.Name[..separator]), "The name of a field", OperationLimits.FieldNameBytesMax);
        Check(datatype, field.Value, what, isRedis, depth);
    }

    private static void CheckElement(JsonElement element, bool mayBeBinary, int bytesMax)
    {
        const string What = "An element";
        var bytes = mayBeBinary ? JsonValues.Bytes(element, What) : Encoding.UTF8.GetBytes(JsonValues.Text(element, What));
        CheckSize(bytes, What, bytesMax);
    }

    private static void CheckSize(byte[] bytes, string what, int bytesMax)
    {
        if (bytes.Length > bytesMax) throw new InvalidDataException($"{what} has {bytes.Length} bytes; at most {bytesMax} are allowed.");
    }

    private static void CheckStock(long stock, string what)
    {
        if (stock is < 0 or > Operation.ChangeLimit.StockMax)
            throw new InvalidDataException($"{what} is {stock}. The stock of a limit must be from 0 to {Operation.ChangeLimit.StockMax}.");
    }
}
