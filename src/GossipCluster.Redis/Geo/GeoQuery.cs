using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Geo;

/// <summary>The order of the places that a search returns.</summary>
internal enum GeoOrder
{
    ByScore,
    NearestFirst,
    FarthestFirst,
}

/// <summary>The arguments of GEOSEARCH, GEORADIUS and their relatives. If an option is repeated, the last one counts.</summary>
internal sealed class GeoQuery
{
    private readonly KeyDraft _key;
    private readonly Arguments _args;
    private readonly string _command;
    private bool _isFromMember;
    private bool _isFromPoint;

    /// <summary>Reads all arguments after the key. It needs the key, because an unknown member is reported before later errors.</summary>
    public GeoQuery(KeyDraft key, string command, Arguments args)
    {
        _key = key;
        _args = args;
        _command = command;
        Stores = command == "GEOSEARCHSTORE";
        key.As(DataType.SortedSet);
        if (!IsSearch) ReadCircle();
        while (args.Left > 0) ReadOption();

        Check();
        if (Count is not null && Order == GeoOrder.ByScore && !TakesAny) Order = GeoOrder.NearestFirst;
    }

    public GeoPoint Centre { get; private set; }

    /// <summary>It can be null only if the key is missing.</summary>
    public GeoShape? Shape { get; private set; }

    public GeoOrder Order { get; private set; }

    public long? Count { get; private set; }

    /// <summary>True if the search may end with the first <see cref="Count"/> matches.</summary>
    public bool TakesAny { get; private set; }

    public bool WithDistance { get; private set; }

    public bool WithHash { get; private set; }

    public bool WithPosition { get; private set; }

    public bool HasDetails => WithDistance || WithHash || WithPosition;

    public bool Stores { get; private set; }

    public bool StoresDistance { get; private set; }

    private bool IsSearch => _command.StartsWith("GEOSEARCH", StringComparison.Ordinal);

    /// <summary>Finds the key after STORE or STOREDIST among the options of GEORADIUS, without checking them.</summary>
    public static ReadOnlyMemory<byte>? TargetIn(Arguments options)
    {
        ReadOnlyMemory<byte>? target = null;
        while (options.Left > 1)
        {
            if (options.NextWord() is "STORE" or "STOREDIST") target = options.Next();
        }

        return target;
    }

    private void ReadCircle()
    {
        if (_command.StartsWith("GEORADIUSBYMEMBER", StringComparison.Ordinal)) ReadMember();
        else ReadPoint();

        // Without a key, Redis does not look at the radius and its unit.
        if (_isFromMember && !_key.Exists) _args.Next(2);
        else Shape = GeoShape.Circle.Read(_args);
    }

    private void ReadOption()
    {
        var option = _args.NextWord();
        switch (option)
        {
            case "WITHDIST": WithDistance = true; break;
            case "WITHHASH": WithHash = true; break;
            case "WITHCOORD": WithPosition = true; break;
            case "ANY": TakesAny = true; break;
            case "ASC": Order = GeoOrder.NearestFirst; break;
            case "DESC": Order = GeoOrder.FarthestFirst; break;
            case "COUNT":
                Count = _args.NextInteger();
                if (Count <= 0) throw new RedisCommandException("ERR COUNT must be > 0");
                break;
            case "STORE" or "STOREDIST" when _command is "GEORADIUS" or "GEORADIUSBYMEMBER":
                _args.Next();
                Stores = true;
                StoresDistance = option == "STOREDIST";
                break;
            case "STOREDIST" when Stores: StoresDistance = true; break;
            case "FROMMEMBER" when IsSearch && !_isFromPoint: ReadMember(); break;
            case "FROMLONLAT" when IsSearch && !_isFromMember && _args.Left >= 2: ReadPoint(); break;
            case "BYRADIUS" when IsSearch && Shape is not GeoShape.Box && _args.Left >= 2: Shape = GeoShape.Circle.Read(_args); break;
            case "BYBOX" when IsSearch && Shape is not GeoShape.Circle && _args.Left >= 3: Shape = GeoShape.Box.Read(_args); break;
            default: throw RedisCommandException.Syntax;
        }
    }

    private void ReadPoint()
    {
        _isFromPoint = true;
        Centre = GeoPoint.Read(_args);
    }

    private void ReadMember()
    {
        _isFromMember = true;
        if (_key.Find(DataType.SortedSet, _args.Next()) is { } member) Centre = Geohash.PointOf(member.Score);
        else if (_key.Exists) throw new RedisCommandException("ERR could not decode requested zset member");
    }

    private void Check()
    {
        if (Stores && HasDetails)
        {
            var store = IsSearch ? _command : "STORE option in GEORADIUS";
            throw new RedisCommandException($"ERR {store} is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }

        if (!_isFromMember && !_isFromPoint)
            throw new RedisCommandException($"ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for {_command}");
        if (IsSearch && Shape is null)
            throw new RedisCommandException($"ERR exactly one of BYRADIUS and BYBOX can be specified for {_command}");
        if (TakesAny && Count is null) throw new RedisCommandException("ERR the ANY argument requires COUNT argument");
    }
}
